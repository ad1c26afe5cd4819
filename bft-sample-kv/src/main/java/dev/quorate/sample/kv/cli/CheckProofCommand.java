package dev.quorate.sample.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProofText;
import dev.quorate.core.StateProof;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.TextFiles;
import dev.quorate.gateway.json.Json;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import dev.quorate.sample.kv.ProvenRange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kv check-proof}. */
@Command(
        name = "check-proof",
        description = {
            "Check a proof from 'kv get --proof' or 'kv scan --proof', and print what it shows. Needs no key and no connection.",
            "The exit code is 2 if the proof is refused, and 3 if it shows that its key is not there.",
            "A proof does not show that its values are the newest."
        })
final class CheckProofCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "A cluster.yaml that you trust, or its folder.")
    private Path cluster;

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "The proof, binary, as text, or in a gateway's answer; - for standard input.")
    private Path file;

    @Option(names = "--hex", description = "Show keys and values in hexadecimal digits.")
    private boolean hex;

    @Override
    public Integer call() throws IOException {
        ProvenRange proven = check();
        PrintWriter out = spec.commandLine().getOut();
        out.println("valid at position " + proven.position().value() + " in " + proven.epoch());
        if (!proven.isSingleKey() || proven.more()) {
            printRange(proven, out);
        } else if (proven.entries().isEmpty()) {
            out.println("absent: " + show(proven.from()));
            return CliException.NOT_THERE;
        } else {
            out.println("key: " + show(proven.from()));
            out.println("value: " + show(proven.entries().get(0).value()));
        }
        return 0;
    }

    private ProvenRange check() throws IOException {
        if (Files.isDirectory(file)) {
            throw CliException.mistake(Text.quote(file) + " is a folder; name the cluster first, and then the proof");
        }
        boolean isPiped = file.toString().equals("-");
        if (!isPiped && Files.notExists(file)) {
            throw CliException.mistake("there is no proof " + Text.quote(file));
        }
        byte[] given;
        try (InputStream in = isPiped ? null : Files.newInputStream(file)) {
            given = (isPiped ? System.in : in).readNBytes(ProofText.MAX_BYTES + 1);
        }
        try {
            Optional<JsonNode> answer = gatewayAnswer(given);
            byte[] proof = answer.map(json -> json.get("proof").asText().getBytes(UTF_8))
                    .orElse(given);
            ProvenRange proven =
                    ProvenRange.check(StateProof.decode(Bytes.wrap(proof)), ProofOptions.configuration(cluster));
            if (answer.isPresent() && !KvApi.agrees(answer.get(), proven)) {
                throw CliException.mistake(
                        Text.quote(file)
                                + ": the answer differs from what its proof shows. Check the text of 'proof' alone to see that");
            }
            return proven;
        } catch (InvalidProofException e) {
            throw CliException.mistake(Text.quote(file) + ": " + e.getMessage(), e);
        }
    }

    /** Empty for a proof in any other form. */
    private static Optional<JsonNode> gatewayAnswer(byte[] given) throws IOException {
        StringWriter text = new StringWriter();
        TextFiles.reader(new ByteArrayInputStream(given)).transferTo(text);
        try {
            return Optional.of(Json.read(text.toString())).filter(json -> json.has("proof"));
        } catch (IllegalArgumentException notJson) {
            // A binary proof may hold an answer as one of its values.
            if (text.toString().contains("\"BEGIN-QUORATE-PROOF\\n")
                    && !text.toString().startsWith("quorate-proof")) {
                throw CliException.mistake("save the gateway's answer unchanged. " + notJson.getMessage(), notJson);
            }
            return Optional.empty();
        }
    }

    private void printRange(ProvenRange proven, PrintWriter out) {
        out.println(proven.from().isEmpty() ? "from the first key" : "from: " + show(proven.from()));
        out.println(proven.to().map(end -> "before: " + show(end)).orElse("to the last key"));
        out.println("entries: " + proven.entries().size() + (proven.more() ? " (a limit has cut the scan short)" : ""));
        proven.entries().forEach(entry -> out.println(show(entry.key()) + "\t" + show(entry.value())));
    }

    private String show(Bytes bytes) {
        return hex ? bytes.toHex() : Text.escape(bytes);
    }
}
