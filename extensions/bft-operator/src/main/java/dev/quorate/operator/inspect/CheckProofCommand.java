package dev.quorate.operator.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProofText;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.StateProof;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.EntryProof;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.objects.inspect.States;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code check-proof}. */
@Command(
        name = "check-proof",
        description = {
            "Check a proof, and print its range and entries as JSON. Works offline, without a key.",
            "The exit code is 2 if the proof is invalid, and 3 if it shows that the key is absent.",
            "A proof does not show that its values are still current."
        })
public final class CheckProofCommand implements Callable<Integer> {
    static final String OF_OBJECTS = "QUORATE ENTRIES";
    private static final String STORED = "stored ";

    private final Supplier<? extends ReplicatedService> service;

    @Mixin
    private Evidence evidence;

    public CheckProofCommand() {
        this(() -> null);
    }

    /** @param service names the collection and the keys of a proof without entries, which has no declarations of its own */
    public CheckProofCommand(Supplier<? extends ReplicatedService> service) {
        this.service = service;
    }

    @Override
    public Integer call() throws IOException {
        return check(evidence, evidence.read("proof", ProofText.MAX_BYTES));
    }

    /** Whether a proof, binary or as text, is that of a replicated object. */
    public static boolean isOfObjects(Bytes proof) throws InvalidProofException {
        Predicate<Bytes> isMarked = bytes -> new String(bytes.unsafeArray(), UTF_8).startsWith(OF_OBJECTS);
        return isMarked.test(proof) || isMarked.test(ProofText.read(proof, "quorate-proof"));
    }

    /** Prints what the content of the file proves, and returns the exit code. */
    public int check(Evidence from, byte[] given) throws IOException {
        Bytes bytes = from.unwrap(given, "proof");
        States state = new States();
        ProvenEntries proven;
        try {
            if (isOfObjects(bytes)) {
                EntryProof proof = EntryProof.decode(bytes.unsafeArray());
                proven = proof.check(from.trust().history());
                proof.declarations().forEach(state::learn);
            } else {
                proven = from.trust().history().check(StateProof.decode(bytes));
            }
        } catch (InvalidProofException e) {
            throw from.refused(e.getMessage(), e);
        }
        boolean needsClasses =
                proven.entries().isEmpty() || !from.answer().members().isEmpty();
        List<String> current = needsClasses && ForwardingService.unwrap(service.get()) instanceof ObjectService objects
                ? objects.description()
                        .lines()
                        .filter(line -> line.startsWith(STORED))
                        .map(line -> line.substring(STORED.length()))
                        .toList()
                : List.of();
        if (proven.entries().isEmpty()) {
            current.forEach(state::learn);
        }
        from.compareMembers("proof", member -> from.answer().compare(member, proven, state, current));
        Map<String, Object> shown = Untyped.object("epoch", proven.epoch().number());
        shown.putAll(from.trust().historyEnd());
        shown.put("position", proven.position().value());
        shown.put("serviceVersion", proven.serviceVersion());
        shown.putAll(state.proven(proven));
        from.print(shown);
        return proven.entries().isEmpty() && proven.query().isSingleKey() ? CliException.NOT_THERE : 0;
    }
}
