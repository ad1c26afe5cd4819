package dev.quorate.sample.kv.cli;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.StateProof;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.inspect.Evidence;
import dev.quorate.sample.kv.ProvenRange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options with which a command that reads gets a proof of its answer. */
final class ProofOptions {
    /** How the two forms begin. */
    private static final List<String> BEGINNINGS = List.of("quorate-proof", "BEGIN-QUORATE-PROOF");

    private static final int LONGEST_BEGINNING = 32;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--proof",
            paramLabel = "FILE",
            description = "Write a proof of the answer to this file, for 'kv check-proof';"
                    + " - prints it as text. A proof also reveals nearby entries.")
    private Path file;

    @Option(names = "--text", description = "With --proof: write it as text, which can be mailed or pasted.")
    private boolean asText;

    @Option(
            names = "--since",
            paramLabel = "CLUSTER",
            description = "With --proof: the verifier's cluster.yaml. Ensures that the"
                    + " proof is valid against it, and omits earlier reconfigurations.")
    private Path since;

    boolean isWanted() {
        if (file == null && (since != null || asText)) {
            throw CliException.mistake((asText ? "--text" : "--since") + " needs --proof");
        }
        return file != null;
    }

    /** Gets the proof, writes it to the file, and returns what it shows. */
    ProvenRange fetch(ClientOptions client, Supplier<ProofQuery> query) throws IOException, InterruptedException {
        if (!isPrinted()) {
            requireReplaceable();
        }
        Optional<ClusterConfig> checker = since == null ? Optional.empty() : Optional.of(Evidence.configuration(since));
        record Fetched(StateProof proof, ClusterConfig cluster) {}
        Fetched fetched = client.call(kv -> kv.prove(query.get(), checker)
                .thenApply(proof -> new Fetched(proof, kv.bft().cluster())));
        try {
            ProvenRange proven = ProvenRange.check(fetched.proof(), fetched.cluster());
            write(fetched.proof());
            return proven;
        } catch (InvalidProofException e) {
            throw CliException.failure(e.getMessage(), e);
        }
    }

    private boolean isPrinted() {
        return file.toString().equals("-");
    }

    private void write(StateProof proof) throws IOException {
        if (isPrinted()) {
            spec.commandLine().getOut().print(proof.toText());
        } else if (asText) {
            Files.writeString(file, proof.toText());
        } else {
            Files.write(file, proof.encode().unsafeArray());
        }
    }

    /** A slip of the hand must not cost a key or the configuration. */
    private void requireReplaceable() throws IOException {
        if (Files.isDirectory(file) || Files.notExists(file.toAbsolutePath().getParent())) {
            throw CliException.mistake("cannot write " + Text.quote(file) + ": name a file in an existing directory");
        }
        if (Files.isRegularFile(file) && Files.size(file) > 0) {
            try (InputStream in = Files.newInputStream(file)) {
                String start = new String(in.readNBytes(LONGEST_BEGINNING), StandardCharsets.ISO_8859_1);
                if (BEGINNINGS.stream().noneMatch(start::startsWith)) {
                    throw CliException.mistake(Text.quote(file) + " exists and is not a proof; name another file");
                }
            }
        }
    }
}
