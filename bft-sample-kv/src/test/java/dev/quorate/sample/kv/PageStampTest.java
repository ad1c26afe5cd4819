package dev.quorate.sample.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.KvOperation.CompareAndSet;
import dev.quorate.sample.kv.format.KvOperation.Delete;
import dev.quorate.sample.kv.format.KvOperation.Fill;
import dev.quorate.sample.kv.format.KvOperation.Migrate;
import dev.quorate.sample.kv.format.KvOperation.Put;
import dev.quorate.sample.kv.format.KvOperation.Scan;
import dev.quorate.sample.kv.format.OperationFormat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A page is the same at every position from its stamp on. So replicas that give the same stamp had the same page at all positions
 * between theirs, and none has seen it change and change back.
 */
class PageStampTest {
    private static final int KEYS = 6;
    private static final Bytes LARGEST = Bytes.wrap(new byte[KvLimits.MAX_VALUE_BYTES]);

    /** Pages that end with the store, at their limit, at their bound, and before they begin. */
    private static final List<Scan> SCANS = List.of(
            new Scan(Bytes.EMPTY, Optional.empty(), KEYS),
            new Scan(Fill.key(1), Optional.empty(), 2),
            new Scan(Fill.key(2), Optional.of(Fill.key(4)), 1),
            new Scan(Fill.key(5), Optional.of(Fill.key(6)), 1),
            new Scan(Fill.key(3), Optional.of(Fill.key(1)), 1));

    private record Seen(Bytes page, long since) {}

    private final KeyValueStore onMap =
            KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES).permittingFill();
    private final KeyValueStore moving = new KeyValueStore().permittingFill();
    private final Map<Scan, Seen> seen = new HashMap<>();
    private final Random random = new Random(1);
    private long at;

    @BeforeEach
    void readTheEmptyStore() throws Exception {
        checkPages();
    }

    @Test
    void h5NoPageChangesAfterItsStamp() throws Exception {
        for (int i = 0; i < 200; i++) {
            commit(random.nextBoolean() ? List.of(anyWrite()) : List.of(anyWrite(), anyWrite()));
        }
    }

    /** The entry that does not fit decides where the page ends, although it is not in it. */
    @Test
    void h5NorDoesOneThatEndsAtTheByteLimitInAStoreThatMigrates() throws Exception {
        for (int key : new int[] {0, 3, 4}) {
            commit(List.of(new Put(Fill.key(key), LARGEST)));
        }
        commit(List.of(new Migrate()));
        assertThat(moving.isMigrated()).isFalse();
        for (Bytes value : List.of(Bytes.EMPTY, LARGEST)) {
            commit(List.of(new Put(Fill.key(3), value)));
        }
        commit(List.of(new Delete(Fill.key(0))));
        commit(List.of(new Migrate()));
        assertThat(moving.isMigrated()).isTrue();
    }

    @Test
    void aPutBeyondTheEntryAfterAPageLeavesItsStamp() throws Exception {
        commit(List.of(new Fill(0, KEYS, 0)));
        commit(List.of(new Put(Fill.key(4), Bytes.EMPTY)));

        assertThat(onMap.read(operation(SCANS.get(1))).lastChanged()).contains(new SequenceNumber(1));
    }

    /** There are only two values, so pages often change back. */
    private KvOperation anyWrite() {
        int number = random.nextInt(KEYS);
        Bytes value = Bytes.wrap(new byte[random.nextInt(2)]);
        return switch (random.nextInt(10)) {
            case 0, 1, 2, 3, 4 -> new Delete(Fill.key(number));
            case 5 -> new CompareAndSet(Fill.key(number), Optional.empty(), value);
            case 6 -> new Fill(number, 2, 0);
            default -> new Put(Fill.key(number), value);
        };
    }

    private void commit(List<KvOperation> batch) throws Exception {
        at++;
        for (KvOperation write : batch) {
            onMap.execute(operation(write));
            moving.execute(operation(write));
        }
        checkPages();
    }

    private void checkPages() throws Exception {
        for (Scan scan : SCANS) {
            ReadResult read = onMap.read(operation(scan));
            ReadResult other = moving.read(operation(scan));
            Bytes page = Bytes.wrap(read.value());
            Seen last = seen.merge(scan, new Seen(page, at), (old, now) -> page.equals(old.page()) ? old : now);

            assertThat(read.lastChanged().orElseThrow().value())
                    .as("the stamp of %s at %d", scan, at)
                    .isBetween(last.since(), at);
            assertThat(other.lastChanged()).isEqualTo(read.lastChanged());
            assertThat(Bytes.wrap(other.value())).isEqualTo(page);
            assertThat(Bytes.wrap(moving.execute(operation(scan)))).isEqualTo(page);
        }
    }

    private Operation operation(KvOperation operation) {
        return Operation.of(
                new ClientId(0),
                new SequenceNumber(at),
                Bytes.wrap(OperationFormat.encode(operation)),
                CallRules.newest());
    }
}
