package dev.quorate.sample.kv.cli;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.StateProof;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import dev.quorate.sample.kv.ProvenRange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The options with which a command that reads gets a proof of its answer. */
final class ProofOptions {
    private static final byte[] BEGINNING = "quorate-proof".getBytes(StandardCharsets.US_ASCII);

    @Option(
            names = "--proof",
            paramLabel = "FILE",
            description =
                    "Write a proof of the answer to this file, for 'kv check-proof'. It also shows nearby entries.")
    private Path file;

    @Option(
            names = "--since",
            paramLabel = "CLUSTER",
            description =
                    "With --proof: the checker's cluster.yaml. Makes sure that the proof is valid with it, and leaves"
                            + " out earlier changes of the cluster.")
    private Path since;

    boolean isWanted() {
        if (file == null && since != null) {
            throw CliException.mistake("--since needs --proof");
        }
        return file != null;
    }

    /** Gets the proof, writes it to the file, and returns what it shows. */
    ProvenRange fetch(ClientOptions client, Supplier<ProofQuery> query) throws IOException, InterruptedException {
        requireReplaceable();
        Optional<ClusterConfig> checker = since == null ? Optional.empty() : Optional.of(configuration(since));
        record Fetched(StateProof proof, ClusterConfig cluster) {}
        Fetched fetched = client.call(kv -> kv.prove(query.get(), checker)
                .thenApply(proof -> new Fetched(proof, kv.bft().cluster())));
        try {
            ProvenRange proven = ProvenRange.check(fetched.proof(), fetched.cluster());
            Files.write(file, fetched.proof().encode().unsafeArray());
            return proven;
        } catch (InvalidProofException e) {
            throw CliException.failure(e.getMessage(), e);
        }
    }

    /** A slip of the hand must not cost a key or the configuration. */
    private void requireReplaceable() throws IOException {
        if (Files.isDirectory(file) || Files.notExists(file.toAbsolutePath().getParent())) {
            throw CliException.mistake("cannot write " + Text.quote(file) + ": name a file in a folder that exists");
        }
        if (Files.isRegularFile(file) && Files.size(file) > 0) {
            try (InputStream in = Files.newInputStream(file)) {
                if (!Arrays.equals(in.readNBytes(BEGINNING.length), BEGINNING)) {
                    throw CliException.mistake(Text.quote(file) + " exists and is not a proof; name another file");
                }
            }
        }
    }

    /** Reads a cluster.yaml, or the one in a folder. */
    static ClusterConfig configuration(Path path) throws IOException {
        return Files.isDirectory(path) ? new ClusterFolder(path).config() : ClusterConfig.load(path);
    }
}
