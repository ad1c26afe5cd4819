package dev.quorate.operator.change;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Decision;
import dev.quorate.core.Identity;
import dev.quorate.core.SignedChange;
import dev.quorate.core.config.ChangeText;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.FolderToShow;
import dev.quorate.operator.cli.ForceOption;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.usig.Enrolments;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code sign}: an administrator agrees to a change that another one has made. */
@Command(
        name = "sign",
        description = {
            "Show another administrator's reconfiguration, and sign it with the keys in DIR.",
            "DIR/cluster.yaml must be current. If DIR has a client key, the command fetches it from the replicas."
        })
public final class SignCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The cluster directory, with cluster.yaml and your keys.")
    private Path path;

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "The reconfiguration or recovery decision. Signatures are added to this file.")
    private Path file;

    @Option(names = "--dry-run", description = "Show what FILE would change, without signing it.")
    private boolean dryRun;

    @Mixin
    private ForceOption force;

    @ArgGroup
    private OutsideKey outside = new OutsideKey();

    /** The two steps for a key that stays outside this process. */
    static final class OutsideKey {
        @Option(
                names = "--export",
                paramLabel = "BYTES",
                description = "Instead of signing, write the bytes for an external key to sign to this new file.")
        private Path export;

        @Option(
                names = "--signature",
                paramLabel = "SIGNATURE",
                description = "Add the external key's signature from this file: raw, hexadecimal or Base64.")
        private Path signature;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        ClusterFolder folder = new ClusterFolder(path);
        ClusterConfig inForce = FolderToShow.inForce(spec, folder);
        folder.keep(inForce);
        ChangeFile waiting = new ChangeFile(file);
        SignedChange change = waiting.read();
        PrintWriter out = spec.commandLine().getOut();
        Optional<Decision> decided = waiting.decisionIn(change);
        decided.ifPresent(decision -> waiting.requireGenuine(change, inForce));
        ClusterConfig next = decided.map(decision -> ChangeFile.describe(decision, inForce, out))
                .orElseGet(() -> describe(waiting.next(change, inForce), inForce, out));
        decided.ifPresentOrElse(decision -> decision.requireCanonical(inForce), () -> change.requireCanonical(inForce));
        new Enrolments(path).reportChange(spec, inForce, next, force.isSet() || dryRun);
        if (dryRun) {
            return 0;
        } else if (!force.isSet()) {
            new ChangePreflight(inForce, next).requireTolerance();
        }
        if (outside.export != null) {
            export(change.bytesToSign(inForce));
        } else {
            SignedChange more = waiting.add(sign(change, inForce, folder), inForce);
            out.printf(
                    "%s has %d of the %d signatures that are needed%n",
                    file, more.signatures().size(), SignedChange.needed(inForce));
        }
        return 0;
    }

    private static ClusterConfig describe(ClusterConfig next, ClusterConfig inForce, PrintWriter out) {
        new ChangePreflight(inForce, next).say(out);
        ChangeText.newKeys(inForce, next).forEach(out::println);
        return next;
    }

    private SignedChange sign(SignedChange change, ClusterConfig inForce, ClusterFolder folder) throws IOException {
        if (outside.signature != null) {
            int length = SignatureScheme.named(inForce.signatureScheme()).signatureLength();
            return change.withSignature(inForce, OutsideSigner.signature(outside.signature, length));
        }
        List<Identity> keys = folder.signers(inForce);
        if (keys.isEmpty()) {
            throw CliException.mistake(
                    path + " has no key that may sign this file; for an external key, use --export and --signature");
        }
        return change.signedBy(inForce, keys);
    }

    private void export(Bytes bytes) throws IOException {
        boolean isThere = Files.exists(outside.export);
        if (isThere
                && !(Files.size(outside.export) == bytes.length()
                        && Bytes.wrap(Files.readAllBytes(outside.export)).equals(bytes))) {
            throw CliException.mistake(outside.export + " exists; name a new file");
        }
        PrivateFiles.giveToFolderOwner(Files.write(outside.export, bytes.toArray()));
        PrintWriter out = spec.commandLine().getOut();
        out.printf("Sign %s, and add the signature. With OpenSSL:%n", outside.export);
        out.printf("  openssl pkeyutl -sign -rawin -inkey KEY -in %s -out SIGNATURE%n", Text.quote(outside.export));
        out.printf(
                "  %s sign %s %s --signature SIGNATURE%n",
                Program.of(spec).startedAs(), Text.quote(path), Text.quote(file));
    }
}
