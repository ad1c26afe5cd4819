package dev.quorate.sample.kv.cli;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.proof.ProofText;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.inspect.ProofFile;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.ProvenRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options with which a command that reads gets a proof of its answer. */
final class ProofOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--proof",
            paramLabel = "FILE",
            description = "Write a proof of the answer to this file, for 'kv check-proof';" + " - prints it as text.")
    private Path file;

    @Option(names = "--text", description = "With --proof: write it as text, which can be mailed or pasted.")
    private boolean asText;

    boolean isWanted() {
        if (file == null && asText) {
            throw CliException.mistake("--text needs --proof");
        }
        return file != null;
    }

    /** Gets the proof, writes it to the file, and returns what it shows. */
    ProvenRange fetch(ClientOptions client, Function<KvClient, CompletableFuture<Receipt>> read)
            throws IOException, InterruptedException {
        if (!isPrinted()
                && (Files.isDirectory(file)
                        || Files.notExists(file.toAbsolutePath().getParent()))) {
            throw CliException.mistake("cannot write " + Text.quote(file) + ": name a file in an existing directory");
        }
        record Fetched(Receipt proof, ClusterConfig cluster) {}
        Fetched fetched = client.call(kv ->
                read.apply(kv).thenApply(proof -> new Fetched(proof, kv.bft().cluster())));
        try {
            ProvenRange proven = ProvenRange.check(fetched.proof(), fetched.cluster());
            write(fetched.proof(), fetched.cluster());
            return proven;
        } catch (InvalidProofException e) {
            throw CliException.failure(e.getMessage(), e);
        }
    }

    private boolean isPrinted() {
        return file.toString().equals("-");
    }

    /** A slip of the hand must not cost a key, the configuration, or the receipt of a write. */
    private void write(Receipt proof, ClusterConfig cluster) throws IOException {
        if (isPrinted()) {
            spec.commandLine().getOut().print(proof.toText());
        } else if (Files.isRegularFile(file) && Files.size(file) > 0 && !holdsProof(cluster)) {
            throw CliException.mistake(
                    Text.quote(file) + " exists and is not a proof that these replicas have signed; name another file");
        } else if (asText) {
            Files.writeString(file, proof.toText());
        } else {
            Files.write(file, proof.encode().unsafeArray());
        }
    }

    private boolean holdsProof(ClusterConfig cluster) throws IOException {
        try {
            KvCheckProofCommand.check(
                    ProofFile.of(ProofText.readFile(file, ProofText.MAX_BYTES)),
                    ClusterHistory.of(cluster).reportingTo(doubt -> {}));
            return true;
        } catch (InvalidProofException e) {
            return false;
        }
    }
}
