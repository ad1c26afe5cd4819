package dev.quorate.sample.kv.cli.bench;

import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.Progress;
import dev.quorate.sample.kv.KvClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** The state of {@code kv bench --state}: values that fill the store, and writes at random places between them. */
record BenchState(int mib) {
    static final int MAX_MIB = 1024;

    /** With one such write beside each value, the largest state still fits into the store. */
    static final int MAX_WRITE_BYTES = 8 << 10;

    private static final int VALUE_BYTES = 16 << 10;
    private static final int VALUES_IN_A_MIB = (1 << 20) / VALUE_BYTES;
    private static final int UNDER_WAY = 64;

    private int values() {
        return mib * VALUES_IN_A_MIB;
    }

    /** Puts all values. They are random, because replicas keep equal parts of a state only once. */
    void fill(KvClient client, Duration timeout, Progress progress) throws InterruptedException {
        Deque<CompletableFuture<Void>> underWay = new ArrayDeque<>();
        for (int place = 0; place < values(); place++) {
            if (place % VALUES_IN_A_MIB == 0) {
                progress.say("filling the store: " + place / VALUES_IN_A_MIB + " of " + mib + " MiB");
            }
            byte[] value = new byte[VALUE_BYTES];
            ThreadLocalRandom.current().nextBytes(value);
            underWay.add(client.put(key(place, 0), Bytes.wrap(value)));
            if (underWay.size() == UNDER_WAY) {
                KvClient.await(underWay.remove(), timeout);
            }
        }
        for (CompletableFuture<Void> put : underWay) {
            KvClient.await(put, timeout);
        }
    }

    /** Puts {@code value} beside one of the store's values, so that the next checkpoint has to write that part again. */
    CompletableFuture<Void> write(KvClient client, Bytes value) {
        return client.put(key(ThreadLocalRandom.current().nextInt(values()), 1), value);
    }

    private static Bytes key(int place, int beside) {
        return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES + 1)
                .putInt(place)
                .put((byte) beside)
                .array());
    }
}
