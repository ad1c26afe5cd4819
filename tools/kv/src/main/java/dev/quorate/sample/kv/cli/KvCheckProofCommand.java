package dev.quorate.sample.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.StateProof;
import dev.quorate.core.proof.ProofText;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.inspect.CheckProofCommand;
import dev.quorate.operator.inspect.Evidence;
import dev.quorate.operator.inspect.ProofFile;
import dev.quorate.operator.json.Json;
import dev.quorate.sample.kv.ProvenRange;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code kv check-proof}. */
@Command(
        name = "check-proof",
        description = {
            "Check a proof from 'kv get --proof' or 'kv scan --proof', and print what it shows. Works offline, without a key.",
            "Proofs of replicated objects are printed as JSON, the format that other programs use for all proofs.",
            "The exit code is 2 if the proof is invalid or doubtful, and 3 if it shows that the key is absent.",
            "A proof does not show that its values are still current."
        })
final class KvCheckProofCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private Evidence evidence;

    @Option(names = "--hex", description = "Print keys and values in hexadecimal.")
    private boolean hex;

    @Override
    public Integer call() throws IOException {
        byte[] given = evidence.read("proof", ProofText.MAX_BYTES);
        try {
            String text = ProofFile.isBinary(Bytes.wrap(given)) ? "" : TextFiles.lenient(given);
            Optional<JsonNode> answer = gatewayAnswer(text);
            ProofFile proof = ProofFile.of(
                    Bytes.wrap(answer.map(json -> json.get("proof").asString("").getBytes(UTF_8))
                            .orElse(given)));
            if (proof.isOfObjects()) {
                return new CheckProofCommand().check(evidence, given);
            }
            if (answer.isEmpty()) {
                evidence.doubtOtherJson(text, "proof");
            }
            ProvenRange proven = check(proof, evidence.trust().history());
            if (answer.isPresent() && !KvApi.agrees(answer.get(), proven)) {
                throw evidence.refused(
                        "the answer differs from what its proof shows. Check the text of 'proof' alone to see that",
                        null);
            }
            return print(proven, proof.receipt());
        } catch (InvalidProofException e) {
            throw evidence.refused(e.getMessage(), e);
        }
    }

    static ProvenRange check(ProofFile file, ClusterHistory history) throws InvalidProofException {
        Optional<Receipt> receipt = file.receipt();
        return receipt.isPresent()
                ? ProvenRange.check(receipt.get(), history)
                : ProvenRange.check(StateProof.decode(file.binary()), history);
    }

    private int print(ProvenRange proven, Optional<Receipt> receipt) throws IOException, InvalidProofException {
        Optional<ExecutedCall> read = receipt.isPresent()
                ? Optional.of(evidence.trust().history().checkState(receipt.get()))
                : Optional.empty();
        PrintWriter out = spec.commandLine().getOut();
        evidence.trust().warnings().forEach(warning -> out.println("warning: " + warning));
        out.println("valid at position " + proven.position().value() + " in epoch " + proven.epoch());
        read.ifPresent(call -> out.println("read at " + call.time() + " by " + call.client()
                + call.clientName().map(name -> " (" + name + ")").orElse("")));
        read.map(evidence.trust()::remarks)
                .orElseGet(evidence.trust()::historyEnd)
                .forEach((name, value) -> out.println(name + ": " + value));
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

    /** Empty for a proof in any other form. */
    private static Optional<JsonNode> gatewayAnswer(String text) {
        try {
            return Optional.of(Json.read(text)).filter(json -> json.has("proof"));
        } catch (IllegalArgumentException notJson) {
            if (text.contains("\"BEGIN-QUORATE-")) {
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
