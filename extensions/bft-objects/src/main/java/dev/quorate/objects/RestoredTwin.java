package dev.quorate.objects;

import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.map.ServiceScope;
import dev.quorate.core.map.UncontainedError;
import dev.quorate.core.service.WrapperChain;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.call.Call;
import dev.quorate.objects.hosting.HostedObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** For simulations: repeats each call on a service that was just restored, and compares the two. */
final class RestoredTwin {
    private static final String ADVICE = ". Look for state in transient or static fields, for the machine's time or"
            + " randomness, and for the order of a hash table, Set.of, Set.copyOf, Map.of or Map.copyOf";

    private final ObjectService live;
    private final Supplier<ObjectService> services;
    private final BooleanSupplier isWanted;
    /** Null until it is needed. */
    private ObjectService restored;

    /** Either a reply or an exception. */
    private record Outcome(Bytes reply, Exception failure) {
        static Outcome of(Callable<byte[]> call) {
            try {
                return new Outcome(Bytes.wrap(call.call()), null);
            } catch (Exception e) {
                return new Outcome(null, e);
            }
        }

        /** All that a client learns. */
        Object seen() {
            if (failure instanceof OperationRefusedException refusal) {
                return "refused: " + Bytes.wrap(refusal.reason());
            }
            return failure == null ? reply : "failed";
        }

        String inWords(Optional<Call> call) {
            if (failure != null || call.isEmpty()) {
                return Objects.toString(failure, "no exception");
            }
            try {
                return String.valueOf(call.get().signature().answer(reply.toArray()));
            } catch (Exception e) {
                return e.toString();
            }
        }
    }

    /** @param isWanted whether to compare; asked before each call */
    RestoredTwin(ObjectService live, Supplier<ObjectService> services, BooleanSupplier isWanted) {
        this.live = live;
        this.services = services;
        this.isWanted = isWanted;
    }

    /** Executes an operation on the live service. Throws an {@link AssertionError} if the restored one ends differently. */
    byte[] execute(Operation operation) throws Exception {
        if (!isWanted.getAsBoolean()) {
            return live.transact(operation);
        } else if (restored == null) {
            restored = services.get();
            // Its timers fire with the live ones. Polling once tells MapTimers that no wrapper hides them.
            var _ = restored.timerSource().flatMap(TimerSource::earliest);
        }
        ByteArrayOutputStream before = new ByteArrayOutputStream();
        live.snapshot(new SnapshotWriter(before, operation.serviceVersion()));
        Outcome expected = Outcome.of(() -> live.transact(operation));

        restored.restore(
                new SnapshotReader(new ByteArrayInputStream(before.toByteArray()), operation.serviceVersion()));
        // In a scope of its own, or its writes would enter the live service's reply.
        Outcome actual =
                Outcome.of(() -> new ServiceScope(new WrapperChain(restored), _ -> Optional.empty(), _ -> false)
                        .call(operation.rules(), () -> restored.transact(operation)));
        Optional<Call> call = live.objects().call(operation.bytes());
        if (operation.isTimer()) {
            compare(
                    "the timer " + live.describeKey(operation.bytes()).orElseThrow(),
                    Optional.empty(),
                    expected,
                    actual);
        } else if (call.isPresent()) {
            compare(call.get(), call, expected, actual);
        }
        if (expected.failure != null) {
            throw expected.failure;
        }
        return expected.reply.toArray();
    }

    private void compare(Object what, Optional<Call> call, Outcome expected, Outcome actual) throws IOException {
        Optional<String> field = HostedObject.firstDifference(fields(live), fields(restored));
        if (field.isPresent()) {
            throw new UncontainedError("After " + what + ", " + field.get()
                    + " differs between an object that was never restored and one that was restored" + ADVICE);
        } else if (!expected.seen().equals(actual.seen())) {
            throw new UncontainedError(
                    what + " gives " + expected.inWords(call) + " in an object that was never restored, but "
                            + actual.inWords(call) + " in one that was restored" + ADVICE);
        }
    }

    /** What each field holds, plain or stored. */
    private static SortedMap<String, Object> fields(ObjectService service) throws IOException {
        SortedMap<String, Object> fields = new TreeMap<>(service.objects().presentBytes());
        SortedMap<String, SortedMap<Bytes, Bytes>> stored = new TreeMap<>();
        for (StateMap.Entry entry : service.state().range(Bytes.EMPTY, Optional.empty())) {
            service.objects()
                    .tables()
                    .nameOf(entry.key())
                    .ifPresent(name ->
                            stored.computeIfAbsent(name, any -> new TreeMap<>()).put(entry.key(), entry.value()));
        }
        fields.putAll(stored);
        return fields;
    }
}
