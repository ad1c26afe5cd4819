package dev.quorate.operator.usig;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.UsigConfig;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigEnrolment.Challenge;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/** A party's private record of the USIGs that it has challenged and verified, in the directory {@code enrolment} of its directory. */
public record Enrolments(Path folder) {
    /** A claim whose challenge was answered. */
    record Proven(UsigClaim claim, String certifiedBy) {}

    /** What this party knows of a replica's USIG. */
    private record Verdict(int replica, boolean isTrusted, String text) {
        void print(CommandSpec spec) {
            spec.commandLine().getOut().println(this + ".");
        }

        @Override
        public String toString() {
            return "The USIG of replica " + replica + " " + text;
        }
    }

    /** Replaces an earlier challenge of the same claim. */
    void expect(UsigClaim claim, Challenge challenge) throws IOException {
        PrivateFiles.createDirectory(directory());
        PrivateFiles.giveToFolderOwner(directory());
        List<Bytes> values = new ArrayList<>(claim.fields());
        values.add(idOf(challenge.message()));
        values.add(challenge.expectedAnswer());
        values.add(Bytes.wrap(challenge.certifiedBy().getBytes(UTF_8)));
        EnrolmentFile.PENDING.write(file(claim.id(), EnrolmentFile.PENDING), values);
    }

    public static Bytes idOf(Bytes challenge) {
        return Bytes.wrap(Digest.sha256(challenge).toArray());
    }

    /** Accepts the answer to an open challenge, and closes that challenge. */
    Proven check(Path answerFile) throws IOException {
        List<Bytes> answer = EnrolmentFile.ANSWER.read(answerFile);
        if (answer.get(0).length() != Digest.LENGTH) {
            throw EnrolmentFile.damaged(answerFile);
        }
        Path open = file(answer.get(0), EnrolmentFile.PENDING);
        Path verified = file(answer.get(0), EnrolmentFile.VERIFIED);
        if (!PrivateFiles.exists(open)) {
            throw CliException.mistake(answerFile + " answers no open challenge of " + folder
                    + (PrivateFiles.exists(verified)
                            ? "; that USIG is verified already"
                            : "; check it in the directory that made the challenge"));
        }
        List<Bytes> pending = EnrolmentFile.PENDING.read(open);
        UsigClaim claim = UsigClaim.decode(open, pending);
        if (!answer.get(1).equals(pending.get(4))) {
            throw CliException.mistake(answerFile + " answers an earlier challenge, or another party's; ask "
                    + claim.name() + " to answer your latest one");
        }
        if (!MessageDigest.isEqual(answer.get(2).toArray(), pending.get(5).toArray())) {
            throw CliException.failure("the answer in " + answerFile + " is wrong, so the USIG of " + claim.name()
                    + " is not verified. Do not accept it, and tell the other parties");
        }
        EnrolmentFile.VERIFIED.write(verified, claim.fields());
        Files.delete(open);
        return new Proven(claim, new String(pending.get(6).toArray(), UTF_8));
    }

    /** Says for each replica whether this party has verified its USIG. Throws if two are known to share a device. */
    public void report(CommandSpec spec, ClusterConfig config) throws IOException {
        describe(spec, config);
        verdicts(spec, config, replica -> true).forEach(verdict -> verdict.print(spec));
    }

    /** Throws if this party has not verified the USIG of a replica, unless it insists. */
    public void require(CommandSpec spec, ClusterConfig config, boolean isForced) throws IOException {
        require(verdicts(spec, config, replica -> true), isForced);
    }

    private static void require(List<Verdict> verdicts, boolean isForced) {
        for (Verdict verdict : verdicts) {
            if (!verdict.isTrusted() && !isForced) {
                throw CliException.mistake(
                        "nothing has been changed. " + verdict + ". To trust it anyway, use --force");
            }
        }
    }

    /** Says what the settings of the USIGs mean, if their provider is on the class path. */
    public void describe(CommandSpec spec, ClusterConfig config) throws IOException {
        if (config.usig().flatMap(Enrolments::providerOf).isPresent()) {
            UsigChoice.of(config.usig().get())
                    .describe(folder)
                    .forEach(spec.commandLine().getOut()::println);
        }
    }

    /** Says what the settings mean for the USIGs that a change brings, and requires that they are verified. */
    public void reportChange(CommandSpec spec, ClusterConfig inForce, ClusterConfig next, boolean isForced)
            throws IOException {
        if (!inForce.usig().map(UsigChoice::of).equals(next.usig().map(UsigChoice::of))) {
            describe(spec, next);
        }
        List<Verdict> verdicts = verdicts(
                spec, next, replica -> !identity(inForce, replica.number()).equals(identity(next, replica.number())));
        require(verdicts, isForced);
        verdicts.forEach(verdict -> verdict.print(spec));
    }

    private static Optional<UsigIdentity> identity(ClusterConfig config, int number) {
        return config.replicaNumbered(number).flatMap(its -> config.usig().map(usigs -> usigs.identity(its.id())));
    }

    private List<Verdict> verdicts(CommandSpec spec, ClusterConfig config, Predicate<ReplicaInfo> isNew)
            throws IOException {
        if (config.replicas().stream().noneMatch(isNew)
                || config.usig().filter(usigs -> !usigs.isSoftware()).isEmpty()) {
            return List.of();
        }
        Optional<UsigProvider> provider = providerOf(config.usig().get());
        if (provider.isEmpty()) { // Silence would read as approval.
            String text = "is NOT verified by this program, which cannot load the provider '"
                    + Text.escape(config.usig().get().provider())
                    + "'. Put its current jar on the class path, and run this again";
            return config.replicas().stream()
                    .filter(isNew)
                    .map(replica -> new Verdict(replica.number(), false, text))
                    .toList();
        }
        if (provider.get().enrolment().isEmpty()) {
            return List.of();
        }
        List<UsigClaim> own = OwnUsig.in(folder).stream().map(OwnUsig::claim).toList();
        List<UsigClaim> known = Stream.concat(own.stream(), verified().stream()).toList();
        List<UsigClaim> members = new ArrayList<>();
        List<Verdict> verdicts = new ArrayList<>();
        for (ReplicaInfo replica : config.replicas()) {
            // A member may have rotated its key since its claim. A newcomer with another key has copied the identity.
            Optional<UsigClaim> claim = known.stream()
                    .filter(its -> isOf(its, config.usig().orElseThrow(), replica))
                    .filter(its -> !isNew.test(replica) || hasKeyOf(its, replica))
                    .findFirst();
            claim.ifPresent(members::add);
            if (isNew.test(replica)) {
                verdicts.add(new Verdict(replica.number(), claim.isPresent(), verdict(spec, claim, own)));
            }
        }
        UsigClaim.requireOwnDevices(members);
        return List.copyOf(verdicts);
    }

    /** An administrator's program may sign a change without having the provider. */
    public static Optional<UsigProvider> providerOf(UsigConfig usigs) {
        try {
            return Optional.of(UsigChoice.of(usigs).find());
        } catch (CliException e) {
            return Optional.empty();
        }
    }

    private String verdict(CommandSpec spec, Optional<UsigClaim> claim, List<UsigClaim> own) {
        if (claim.isEmpty()) {
            return "is NOT verified by this party: " + Program.of(spec).startedAs() + " usig challenge "
                    + Text.quote(folder) + " CARD --roots ROOTS";
        }
        return own.contains(claim.get())
                ? "is this party's own"
                : "(" + claim.get().name() + ") is verified by this party";
    }

    private boolean isOf(UsigClaim claim, UsigConfig usigs, ReplicaInfo replica) {
        UsigIdentity now = usigs.identity(replica.id());
        UsigContext context =
                new UsigContext(new ClusterFolder(folder).usigDirectory(replica.number()), usigs.settings());
        return now.equals(claim.identity())
                || (now.provider().equals(claim.identity().provider())
                        && now.epoch() > claim.identity().epoch()
                        && claim.provider().mayFollow(context, claim.identity(), now));
    }

    private static boolean hasKeyOf(UsigClaim claim, ReplicaInfo replica) {
        return claim.replicaKey().isEmpty()
                || claim.replicaKey().equals(replica.key().encoded());
    }

    private List<UsigClaim> verified() throws IOException {
        List<UsigClaim> claims = new ArrayList<>();
        if (PrivateFiles.exists(directory())) {
            for (Path file : PrivateFiles.list(directory())) {
                if (file.toString().endsWith(EnrolmentFile.VERIFIED.suffix())) {
                    claims.add(UsigClaim.decode(file, EnrolmentFile.VERIFIED.read(file)));
                }
            }
        }
        return claims;
    }

    private Path file(Bytes claimId, EnrolmentFile kind) {
        return directory().resolve(claimId.toHex() + kind.suffix());
    }

    private Path directory() {
        return folder.resolve("enrolment");
    }
}
