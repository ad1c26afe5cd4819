package dev.quorate.core.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.NamedCall;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.CrossCheck;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Checksums of what the latest calls have returned and written, so that replicas can find the first one in which they differ. It only
 * serves to name a mistake, so it needs no digest that resists attacks. Thread-safe.
 *
 * <p>Bounds: {@value #MOST} batches, and of each {@value #MOST} calls and the beginnings of {@value #MOST_WRITES} keys.
 */
public final class CallLog {
    private static final int MOST = CrossCheck.MAX_NUMBERS;
    private static final int MOST_WRITES = 64;
    private static final int KEY_BYTES = 96;

    /** What one batch has done. It does not change once it is in the log. */
    public static final class Entry {

        private int[] checksums;
        private int[] clients;
        private String[] methods;
        private final List<Bytes> keys = new ArrayList<>();
        private final List<Integer> writes = new ArrayList<>();
        private int count;
        private int whole;

        Entry(int calls) {
            checksums = new int[Math.min(calls, MOST)];
            clients = new int[checksums.length];
            methods = new String[checksums.length];
        }

        void add(ClientId client, String method, Result result, List<Change> changes) {
            int call = mix(result.outcome().code(), crc(result.value()));
            for (Change change : changes) {
                call = mix(call, add(change));
            }
            whole = mix(whole, call);
            if (count == checksums.length && count < MOST) { // Nobody knows beforehand how many timers will fire.
                checksums = Arrays.copyOf(checksums, Math.min(2 * count + 1, MOST));
                clients = Arrays.copyOf(clients, checksums.length);
                methods = Arrays.copyOf(methods, checksums.length);
            }
            if (count < checksums.length) {
                checksums[count] = call;
                clients[count] = client.value();
                methods[count++] = method.substring(0, Math.min(method.length(), NamedCall.LONGEST_METHOD));
            }
        }

        private int add(Change change) {
            Bytes key = change.key();
            int write = mix(crc(key), change.value().map(Entry::crc).orElse(-1));
            if (keys.size() < MOST_WRITES) {
                keys.add(key.length() <= KEY_BYTES ? key : Bytes.wrap(Arrays.copyOf(key.toArray(), KEY_BYTES)));
                writes.add(write);
            }
            return write;
        }

        private static int crc(Bytes bytes) {
            CRC32C crc = new CRC32C();
            crc.update(bytes.unsafeArray());
            return (int) crc.getValue();
        }

        /** Not a CRC of CRCs: in that, a difference in a result would cancel the same one in a write. */
        private static int mix(int earlier, int next) {
            return Integer.rotateLeft((earlier + 1) * 0x9e3779b1, 15) + next;
        }

        /** The checksum of the whole batch. */
        public int checksum() {
            return whole;
        }

        /** The checksums of its first calls. */
        public List<Integer> calls() {
            return Arrays.stream(checksums, 0, count).boxed().toList();
        }

        /** The checksums of its first writes. */
        public List<Integer> writes() {
            return List.copyOf(writes);
        }

        /** One of {@link #calls}, by its index. */
        public NamedCall call(SequenceNumber at, int index) {
            return new NamedCall(at, new ClientId(clients[index]), methods[index], false);
        }

        /** The beginning of the key of one of {@link #writes}, by its index. */
        public Bytes key(int index) {
            return keys.get(index);
        }
    }

    private final NavigableMap<SequenceNumber, Entry> batches = new TreeMap<>();

    synchronized void add(SequenceNumber at, Entry batch) {
        if (!batches.isEmpty() && !batches.lastKey().next().equals(at)) {
            batches.clear();
        }
        batches.put(at, batch);
        if (batches.size() > MOST) {
            batches.pollFirstEntry();
        }
    }

    /** The service has got another state. */
    synchronized void clear() {
        batches.clear();
    }

    /** The batches after a stable checkpoint, without a gap between them. The earlier ones are forgotten. */
    public synchronized NavigableMap<SequenceNumber, Entry> after(SequenceNumber stable) {
        batches.headMap(stable, true).clear();
        return new TreeMap<>(batches);
    }
}
