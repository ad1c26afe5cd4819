package dev.quorate.benchmark;

import dev.quorate.core.BftClient;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredMap;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.KvLimits;
import dev.quorate.sample.kv.KvOperation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Compares a replicated object's {@code put} with the sample store's, in turns: {@code PutFigures DIRECTORY [SECONDS [ROUNDS]]}. Both
 * clusters run in this process. Each has one client with 64 puts of 100 bytes in flight, among 8192 keys.
 */
public final class PutFigures {
    static final int KEYS = 8192;
    static final int VALUE_BYTES = 100;

    private PutFigures() {}

    /** The service. */
    public interface Values {
        void put(long key, byte[] value);
    }

    private static final class Stored implements Values {
        private final StoredMap<Long, byte[]> values = new StoredMap<>();

        @Override
        public void put(long key, byte[] value) {
            values.put(key, value);
        }
    }

    public static void main(String[] args) throws Exception {
        Turns turns = Turns.of(PutFigures.class, args);
        Deque<AutoCloseable> open = new ArrayDeque<>();
        try {
            KvClient store = new KvClient(turns.start(() -> KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES), 1, open)
                    .connect(0));
            open.push(store);
            BftClient client = turns.start(() -> ObjectService.of(Values.class, Stored::new), 1, open)
                    .connect(0);
            open.push(client);
            Values object = ObjectClient.of(Values.class, client);
            turns.compare(
                    "store",
                    puts(store),
                    "object",
                    Turns.repeating(caller -> object.put(anyKey(), new byte[VALUE_BYTES])));
        } finally {
            for (AutoCloseable each : open) {
                each.close();
            }
        }
    }

    static Turns.Caller puts(KvClient store) {
        return Turns.repeating(caller -> store.put(KvOperation.Fill.key(anyKey()), Bytes.wrap(new byte[VALUE_BYTES]))
                .join());
    }

    static long anyKey() {
        return ThreadLocalRandom.current().nextLong(KEYS);
    }
}
