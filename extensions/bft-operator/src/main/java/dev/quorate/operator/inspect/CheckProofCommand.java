package dev.quorate.operator.inspect;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.StateProof;
import dev.quorate.core.proof.ProofText;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.objects.EntryProof;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.objects.inspect.States;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code check-proof}. */
@Command(
        name = "check-proof",
        description = {
            "Check a proof, and print its range and entries as JSON. Works offline, without a key.",
            "The exit code is 2 if the proof is invalid or doubtful, and 3 if it shows that the key is absent.",
            "A proof does not show that its values are still current."
        })
public final class CheckProofCommand implements Callable<Integer> {
    private static final String STORED = "stored ";

    private final Supplier<? extends ReplicatedService> service;

    @Mixin
    private Evidence evidence;

    public CheckProofCommand() {
        this(() -> null);
    }

    /** @param service decodes a proof without entries, or a bare receipt, which have no declarations of their own */
    public CheckProofCommand(Supplier<? extends ReplicatedService> service) {
        this.service = service;
    }

    @Override
    public Integer call() throws IOException {
        return check(evidence, evidence.read("proof", ProofText.MAX_BYTES));
    }

    /** Prints what the content of the file proves, and returns the exit code. */
    public int check(Evidence from, byte[] given) throws IOException {
        try {
            return check(from, ProofFile.of(from.unwrap(given, "proof")));
        } catch (InvalidProofException e) {
            throw from.refused(e.getMessage(), e);
        }
    }

    private int check(Evidence from, ProofFile file) throws IOException, InvalidProofException {
        ClusterHistory history = from.trust().history();
        Optional<Receipt> receipt = file.receipt();
        ExecutedCall read = receipt.isPresent() ? history.checkState(receipt.get()) : null;
        States state = new States();
        ProvenEntries proven;
        if (file.isOfObjects()) {
            EntryProof proof = EntryProof.decode(file.binary().unsafeArray());
            proven = proof.check(history);
            proof.declarations().forEach(state::learn);
        } else if (read != null) {
            proven = EntryProof.entriesIn(read)
                    .orElseThrow(
                            () -> from.refused("the receipt is not of a read of entries: use check-receipt", null));
        } else {
            proven = history.check(StateProof.decode(file.binary()));
        }
        boolean lacksDeclarations = proven.entries().isEmpty() || !file.isOfObjects();
        List<String> current =
                lacksDeclarations || !from.answer().members().isEmpty() ? declarationsOf(service) : List.of();
        if (lacksDeclarations) {
            current.forEach(state::learn);
        }
        from.compareMembers("proof", member -> from.answer().compare(member, proven, state, current));
        Map<String, Object> shown =
                read == null ? describe(proven, from.trust()) : from.trust().describe(read);
        shown.putAll(state.proven(proven));
        from.print(shown);
        return proven.entries().isEmpty() && proven.query().isSingleKey() ? CliException.NOT_THERE : 0;
    }

    private static Map<String, Object> describe(ProvenEntries proven, TrustOptions trust) {
        Map<String, Object> shown = Untyped.object("epoch", proven.epoch());
        shown.putAll(trust.historyEnd());
        shown.put("position", proven.position().value());
        shown.put("serviceVersion", proven.serviceVersion());
        return shown;
    }

    /** The declarations of the stored collections in the program's own classes. */
    static List<String> declarationsOf(Supplier<? extends ReplicatedService> service) {
        return ForwardingService.unwrap(service.get()) instanceof ObjectService objects
                ? objects.description()
                        .lines()
                        .filter(line -> line.startsWith(STORED))
                        .map(line -> line.substring(STORED.length()))
                        .toList()
                : List.of();
    }
}
