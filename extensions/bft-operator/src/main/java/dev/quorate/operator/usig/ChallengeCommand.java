package dev.quorate.operator.usig;

import dev.quorate.core.Party;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Text;
import dev.quorate.usig.UsigEnrolment.Challenge;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code usig challenge}. */
@Command(
        name = "challenge",
        description = {
            "Check the manufacturers' certificates on other parties' cards, and write a challenge for each party's device.",
            "This needs no device and no network."
        })
final class ChallengeCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "Your cluster directory, which keeps the challenges' secrets.")
    private Path path;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "CARD",
            description = "A party's card, or the evidence file that 'keys usig' wrote.")
    private List<Path> files;

    @Option(
            names = "--roots",
            required = true,
            paramLabel = "PATH",
            description = "Certificates of the manufacturers you trust, as a PEM or DER file or a directory of them."
                    + " The self-signed ones are the roots. Never take them from another party. Repeatable.")
    private List<Path> trusted;

    @Option(
            names = "--intermediates",
            paramLabel = "PATH",
            description =
                    "Further certificates that a chain may need. They are not trusted, so they may come from anybody. Repeatable.")
    private List<Path> untrusted = List.of();

    @Override
    public Integer call() throws IOException {
        UsigCommand.requireFolder(path);
        List<X509Certificate> named = CertificateFiles.read(trusted);
        List<X509Certificate> roots = named.stream()
                .filter(its -> its.getSubjectX500Principal().equals(its.getIssuerX500Principal()))
                .toList();
        if (roots.isEmpty()) {
            throw CliException.mistake("--roots has no self-signed certificate; add the manufacturer's root");
        }
        List<X509Certificate> intermediates = new ArrayList<>(named);
        intermediates.addAll(CertificateFiles.read(untrusted));
        Map<UsigClaim, Challenge> challenges = new LinkedHashMap<>();
        for (UsigClaim claim : claimsOfOthers()) {
            challenges.put(claim, challenge(claim, roots, intermediates));
        }
        // Nothing is written unless all certificates verify.
        for (Map.Entry<UsigClaim, Challenge> each : challenges.entrySet()) {
            write(each.getKey(), each.getValue());
        }
        String program = Program.of(spec).startedAs();
        PrintWriter out = spec.commandLine().getOut();
        out.println("Not proven yet: that each USIG's key is in that device. Revocation lists were not checked.");
        out.printf("Each owner runs: %s usig answer DIR CHALLENGE%n", program);
        out.printf("Then you run:    %s usig check %s ANSWER%n", program, Text.quote(path));
        return 0;
    }

    private List<UsigClaim> claimsOfOthers() throws IOException {
        List<UsigClaim> own = OwnUsig.in(path).stream().map(OwnUsig::claim).toList();
        Map<String, UsigClaim> others = new LinkedHashMap<>();
        for (Path file : files) {
            Optional<UsigClaim> claim = UsigClaim.load(file);
            if (claim.isEmpty() || own.contains(claim.get())) {
                spec.commandLine()
                        .getOut()
                        .printf(
                                "Skipped %s: %s.%n",
                                Text.escape(file.toString()),
                                claim.isEmpty() ? "it has no USIG in a device" : "it is your own");
            } else if (!others.computeIfAbsent(claim.get().name(), name -> claim.get())
                    .equals(claim.get())) {
                throw CliException.mistake(
                        "two different cards have the name " + claim.get().name());
            }
        }
        if (others.isEmpty()) {
            throw CliException.mistake("there is nothing to challenge; name the cards of the other replicas");
        }
        UsigClaim.requireOwnDevices(
                Stream.concat(own.stream(), others.values().stream()).toList());
        return List.copyOf(others.values());
    }

    private static Challenge challenge(
            UsigClaim claim, List<X509Certificate> roots, List<X509Certificate> intermediates) {
        if (claim.evidence().isEmpty()) {
            throw CliException.mistake(
                    "the USIG of " + claim.name()
                            + " cannot be verified: its device has no manufacturer certificate. Ask for a card from another machine");
        }
        try {
            return claim.enrolment()
                    .challenge(claim.identity(), claim.evidence(), claim.digest(), roots, intermediates);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake("the USIG of " + claim.name() + ": " + e.getMessage(), e);
        }
    }

    private void write(UsigClaim claim, Challenge challenge) throws IOException {
        Party party = new Party(path);
        String from = party.hasCard() ? party.card().name() + "-" : "";
        Path file = path.resolve(from + "to-" + claim.name() + EnrolmentFile.CHALLENGE.suffix());
        new Enrolments(path).expect(claim, challenge);
        EnrolmentFile.CHALLENGE.write(file, List.of(claim.id(), challenge.message()));
        PrintWriter out = spec.commandLine().getOut();
        out.printf("The certificate of %s is valid: %s.%n", claim.name(), Text.escape(challenge.certifiedBy()));
        out.printf("  Send %s to %s.%n", file, claim.name());
    }
}
