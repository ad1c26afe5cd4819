package dev.quorate.benchmark.tpcc;

import com.sun.management.ThreadMXBean;
import dev.quorate.core.AgreedValues;
import dev.quorate.core.BftClient;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapStore;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.state.rocksdb.RocksProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** One replica's service, map and RocksDB without consensus. It runs each call on the caller's thread, and meters it. */
final class LoneReplica implements BftClient {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final CallRules RULES = new CallRules(
            CallRules.newest().level(),
            CallRules.newest().limits().with(Limit.KEYED_CALL_MIB, Limit.KEYED_CALL_MIB.max()));
    private static final ClientId CLIENT = new ClientId(0);
    private static final int CALLS_IN_A_BATCH = 8;

    /** CPU time and allocation of one thread. */
    record Cost(long nanos, long bytes) {
        static final Cost NONE = new Cost(0, 0);

        private static Cost ofThisThread() {
            return new Cost(THREADS.getCurrentThreadCpuTime(), THREADS.getCurrentThreadAllocatedBytes());
        }

        Cost plus(Cost other) {
            return new Cost(nanos + other.nanos, bytes + other.bytes);
        }

        Cost minus(Cost other) {
            return new Cost(nanos - other.nanos, bytes - other.bytes);
        }
    }

    private final MapService service;
    private final MapStore store;
    private SequenceNumber at = SequenceNumber.ZERO.next();
    private Instant time = Instant.parse("2030-01-01T00:00:00Z");
    private int index;
    private int serviceVersion;
    private Cost ofLastCall = Cost.NONE;
    private Cost ofCheckpoints = Cost.NONE;

    LoneReplica(MapService service, Path directory) throws IOException {
        RocksProvider rocks = new RocksProvider();
        rocks.load();
        this.service = service;
        this.store = MapStore.open(rocks.open(directory), MapStore.Memory.ofHeap());
        service.serviceMap().attach(store);
    }

    Cost ofLastCall() {
        return ofLastCall;
    }

    /** Since the start. A real replica writes checkpoints on another thread. */
    Cost ofCheckpoints() {
        return ofCheckpoints;
    }

    void setServiceVersion(int next) {
        serviceVersion = next;
    }

    /** Moves the agreed time. */
    void pass(Duration idle) {
        time = time.plus(idle);
    }

    @Override
    public CompletableFuture<byte[]> invoke(byte[] call) {
        Bytes seed = Bytes.wrap(
                ByteBuffer.allocate(Digest.LENGTH).putLong(at.value()).array());
        Operation operation = Operation.of(CLIENT, at, Bytes.wrap(call), RULES)
                .inBatch(new AgreedValues(time, seed, Bytes.EMPTY), index)
                .withServiceVersion(serviceVersion);
        CompletableFuture<byte[]> result = metered(() -> {
            byte[] reply = service.execute(operation);
            service.serviceMap().afterOperation(at);
            return reply;
        });
        if (++index == CALLS_IN_A_BATCH) {
            endBatch();
        }
        return result;
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] call) {
        Operation operation = Operation.ofFastRead(CLIENT, at, Bytes.wrap(call))
                .withRules(RULES)
                .withServiceVersion(serviceVersion);
        return metered(() -> service.read(operation).value());
    }

    private CompletableFuture<byte[]> metered(Callable<byte[]> call) {
        Cost before = Cost.ofThisThread();
        try {
            return CompletableFuture.completedFuture(call.call());
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        } finally {
            ofLastCall = Cost.ofThisThread().minus(before);
        }
    }

    private void endBatch() {
        if (at.value() % RULES.limits().get(Limit.CHECKPOINT_INTERVAL) == 0) {
            Cost before = Cost.ofThisThread();
            try {
                store.writeCheckpoint(at, service.serviceMap().freezeTree());
                store.release(at, List.of());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            ofCheckpoints = ofCheckpoints.plus(Cost.ofThisThread().minus(before));
        }
        at = at.next();
        time = time.plusMillis(10);
        index = 0;
    }

    @Override
    public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
        return Map.of();
    }

    @Override
    public void close() {
        try {
            store.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
