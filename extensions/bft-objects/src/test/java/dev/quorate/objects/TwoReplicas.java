package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.BftClient;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.PredictingService;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A cluster without a network, for tests of services: one replica goes on all the time, the other one is a new one after each
 * operation, with the state that it had. Both have to give the same results, and write the same state.
 */
public final class TwoReplicas implements BftClient {
    private final Supplier<? extends ReplicatedService> services;
    private final ReplicatedService steady;
    private final ServiceRunner steadyRunner;
    private final CallRules rules;

    /** Each looks for the changes of one open watch, and says whether that has ended. */
    private final List<BooleanSupplier> watches = new ArrayList<>();

    private ReplicatedService restored;
    private Instant now = Instant.ofEpochSecond(1_800_000_000);
    private long position;
    private int ordered;
    private ClientId caller = new ClientId(0);

    public TwoReplicas(Supplier<? extends ReplicatedService> services) {
        this(services, CallRules.newest());
    }

    TwoReplicas(Supplier<? extends ReplicatedService> services, CallRules rules) {
        this.rules = rules;
        this.services = services;
        this.steady = services.get();
        this.steadyRunner = new ServiceRunner(steady, rules, 0);
        this.restored = services.get();
    }

    public <T> T proxy(Class<T> type) {
        return ObjectClient.of(type, this);
    }

    /** Lets the agreed time go on. */
    public synchronized void pass(Duration time) {
        now = now.plus(time);
    }

    /** From now on, calls come from this client. */
    public synchronized void callAs(int client) {
        caller = new ClientId(client);
    }

    /** What the service writes now. */
    public synchronized byte[] state() {
        return state(steady);
    }

    /** How many operations were ordered. */
    public synchronized int ordered() {
        return ordered;
    }

    @Override
    public synchronized CompletableFuture<byte[]> invoke(byte[] operation) {
        ordered++;
        position++;
        Bytes bytes = Bytes.copyOf(operation);
        Bytes prediction = steady instanceof PredictingService predicting ? predict(predicting) : Bytes.EMPTY;
        AgreedValues agreed = new AgreedValues(now, Bytes.copyOf(new byte[] {(byte) position}), prediction);
        Effect.Execute execute = new Effect.Execute(
                new SequenceNumber(position),
                List.of(Operation.of(caller, new SequenceNumber(position), bytes, rules)
                        .inBatch(agreed, 0)));
        Event.Executed executed = steadyRunner.execute(execute, portion -> {});
        Event.Executed other = new ServiceRunner(restored, rules, 0).execute(execute, portion -> {});
        Result result = executed.results().get(0);
        assertThat(other.results()).isEqualTo(executed.results());
        assertThat(other.writes()).isEqualTo(executed.writes());
        byte[] state = state(steady);
        assertThat(state(restored)).isEqualTo(state);
        restored = services.get();
        restore(restored, state);
        assertThat(state(restored)).isEqualTo(state);
        for (BooleanSupplier watch : List.copyOf(watches)) {
            if (watch.getAsBoolean()) {
                watches.remove(watch);
            }
        }
        return answer(result);
    }

    private static Bytes predict(PredictingService service) {
        try {
            byte[] prediction = service.predict(List.of());
            return service.accepts(List.of(), prediction) ? Bytes.copyOf(prediction) : Bytes.EMPTY;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public synchronized CompletableFuture<byte[]> read(byte[] operation) {
        RequestId id = new RequestId(caller, 1, 1);
        Event.ReadDone read = steadyRunner.read(new Effect.Read(id, Bytes.copyOf(operation)));
        return read.result().outcome() == Result.Outcome.SERVICE_FAILED ? invoke(operation) : answer(read.result());
    }

    @Override
    public synchronized CompletableFuture<MapChanges> watch(KeyRange range) {
        return watch(range, new SequenceNumber(position), Duration.ZERO);
    }

    /** The wait is in real time. */
    @Override
    public synchronized CompletableFuture<MapChanges> watch(KeyRange range, SequenceNumber after, Duration wait) {
        CompletableFuture<MapChanges> told = new CompletableFuture<>();
        ClientId watcher = caller;
        if (!tell(told, watcher, range, after)) {
            watches.add(() -> tell(told, watcher, range, after));
        }
        MapChanges nothing = new MapChanges(List.of(), after, false);
        if (wait.isZero()) {
            told.complete(nothing);
        }
        return told.completeOnTimeout(nothing, TimeUnit.NANOSECONDS.convert(wait), TimeUnit.NANOSECONDS);
    }

    /** Returns whether the watch has ended. */
    private boolean tell(CompletableFuture<MapChanges> told, ClientId watcher, KeyRange range, SequenceNumber after) {
        try {
            MapChanges found = ((MapService) steady)
                    .serviceMap()
                    .changes(watcher, range, SequenceNumber.ZERO, after, new SequenceNumber(position));
            if (found.hasGap() || !found.changes().isEmpty()) {
                told.complete(found);
            }
        } catch (OperationRefusedException e) {
            told.completeExceptionally(InvocationException.refused(e.reason()));
        }
        return told.isDone();
    }

    private static CompletableFuture<byte[]> answer(Result result) {
        return switch (result.outcome()) {
            case OK -> CompletableFuture.completedFuture(result.value().toArray());
            case REFUSED ->
                CompletableFuture.failedFuture(
                        InvocationException.refused(result.value().toArray()));
            default ->
                CompletableFuture.failedFuture(new InvocationException(
                        Reason.valueOf(result.outcome().name()), "the service ends with " + result.outcome()));
        };
    }

    /** What a service writes. */
    static byte[] state(ReplicatedService service) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (SnapshotWriter out = new SnapshotWriter(bytes)) {
            service.snapshot(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static void restore(ReplicatedService service, byte[] state) {
        try (SnapshotReader in = new SnapshotReader(new ByteArrayInputStream(state))) {
            service.restore(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
        return Map.of();
    }

    @Override
    public void close() {}
}
