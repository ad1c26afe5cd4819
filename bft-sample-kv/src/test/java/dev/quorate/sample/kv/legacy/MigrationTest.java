package dev.quorate.sample.kv.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotPart;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.KvResult.Count;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.KvOperation.Fill;
import dev.quorate.sample.kv.format.KvOperation.Migrate;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import dev.quorate.sample.kv.layout.KvLayout;
import dev.quorate.testing.FirstCasesInGate;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store moves to the map in steps, and clients cannot tell. */
class MigrationTest {
    private static final CallRules LEVEL_1 = new CallRules(1, Limits.defaults());
    private static final int KEYS = 60;

    /** Three steps' worth, and less than the random operations want. */
    private static final long QUOTA = 3 * Migration.STEP_BYTES;

    private long at;

    /** The figures are those of the last release without a map. */
    @Test
    void anUnmovedStoreWritesTheSnapshotThatItAlwaysDid() throws Exception {
        KeyValueStore store = new KeyValueStore();
        Random random = new Random(1);
        for (at = 1; at <= 3000; at++) {
            Bytes key = key(random.nextInt(256));
            execute(
                    store,
                    random.nextInt(3) == 0
                            ? new KvOperation.Delete(key)
                            : new KvOperation.Put(key, Bytes.wrap(new byte[random.nextInt(8000)])));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        List<Integer> partStarts = new ArrayList<>();
        store.snapshot(new SnapshotWriter(bytes) {
            @Override
            public void writePart(SnapshotPart part) throws IOException {
                partStarts.add(bytes.size());
                super.writePart(part);
            }
        });

        assertThat(Digest.sha256(bytes.toByteArray()).toHex())
                .isEqualTo("b71b60f2d51fed4acfb7a0e58309249b1b1c4ef61fa34739f8415ad0ca667808");
        assertThat(partStarts).hasSize(19);
        assertThat(partStarts.hashCode()).isEqualTo(-78076707);
        assertThat(store.state().size()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    @FirstCasesInGate
    void resultsAndFastReadsAreTheSameAtEveryStepAndAfterEveryRestore(long seed) throws Exception {
        Random random = new Random(seed);
        KeyValueStore onMap = KeyValueStore.onMap(QUOTA);
        KeyValueStore moving = new KeyValueStore(QUOTA);
        KeyValueStore restored = new KeyValueStore(QUOTA);
        List<KvResult> left = new ArrayList<>();
        for (int round = 0; round < 6; round++) {
            for (int i = 0; i < 200; i++, at++) {
                KvOperation operation = randomOperation(random);
                KvResult expected = execute(onMap, operation);
                assertThat(execute(moving, operation)).isEqualTo(expected);
                assertThat(execute(restored, operation)).isEqualTo(expected);
                Bytes key = key(random.nextInt(KEYS));
                assertThat(read(moving, key)).isEqualTo(read(onMap, key));
            }
            left.add(execute(moving, new Migrate()));
            execute(restored, new Migrate());
            byte[] snapshot = snapshot(moving);
            assertThat(Bytes.wrap(snapshot(restored))).isEqualTo(Bytes.wrap(snapshot));
            assertThat(moving.state().get(KvLayout.LAST_REMOVAL).isPresent()).isEqualTo(moving.isMigrated());

            restored = round % 2 == 0 ? KeyValueStore.onMap(QUOTA) : new KeyValueStore(QUOTA);
            restored.restore(new SnapshotReader(new ByteArrayInputStream(snapshot)));
            assertThat(restored.isMigrated()).isEqualTo(moving.isMigrated());
        }
        assertThat(left.subList(0, 2)).doesNotContain(new Count(0));
        assertThat(left).endsWith(new Count(0), new Count(0));
        assertThat(Bytes.wrap(snapshot(moving))).isEqualTo(Bytes.wrap(snapshot(onMap)));
    }

    /** A service that wraps the store may write its own state after the store's. Any client can begin the migration. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aRestoreReadsOnlyWhatTheStoreWrote(int steps) throws Exception {
        KeyValueStore store = new KeyValueStore().permittingFill();
        execute(store, new Fill(0, 3, KvLimits.MAX_VALUE_BYTES));
        for (int step = 0; step < steps; step++) {
            execute(store, new Migrate());
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotWriter out = new SnapshotWriter(bytes);
        store.snapshot(out);
        out.writeString("the wrapper's own state");

        KeyValueStore restored = new KeyValueStore();
        SnapshotReader in = new SnapshotReader(new ByteArrayInputStream(bytes.toByteArray()));
        restored.restore(in);

        assertThat(in.readString()).isEqualTo("the wrapper's own state");
        assertThat(restored.isMigrated()).isEqualTo(steps == 2);
        assertThat(execute(restored, new KvOperation.Size())).isEqualTo(new Count(3));
    }

    @Test
    void aStepMovesABoundedNumberOfSmallEntries() throws Exception {
        KeyValueStore store = new KeyValueStore().permittingFill();
        execute(store, new Fill(0, Migration.STEP_ENTRIES, 0));
        execute(store, new Fill(Migration.STEP_ENTRIES, 7, 0));

        assertThat(execute(store, new Migrate())).isEqualTo(new Count(7));
        assertThat(execute(store, new Migrate())).isEqualTo(new Count(0));
        assertThat(execute(store, new KvOperation.Size())).isEqualTo(new Count(Migration.STEP_ENTRIES + 7));
    }

    @Test
    void aStepThatTheMapRefusesLeavesTheFieldsAsTheyWere() throws Exception {
        Migration migration = new Migration(KvLimits.DEFAULT_STORE_BYTES, false);
        StateMap readOnly = new KeyValueStore().state();
        Bytes key = KvLayout.key(key(1));
        migration.over(readOnly).put(key, KvLayout.value(SequenceNumber.ZERO, key));

        assertThatThrownBy(() -> migration.step(readOnly)).isInstanceOf(IllegalStateException.class);
        assertThat(migration.isDone()).isFalse();
        assertThat(migration.over(readOnly).get(key)).isPresent();
    }

    /** Earlier releases refused every code above 7, and their logs may hold such operations. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "09",
                "0900000000",
                "090000001000000000000000000000000000000000",
                "0800000000000000000000000100000001"
            })
    void aNewCodeAloneIsStillInvalid(String hex) throws Exception {
        KeyValueStore store = new KeyValueStore();
        byte[] result =
                store.execute(Operation.of(new ClientId(0), new SequenceNumber(1), Bytes.fromHex(hex), LEVEL_1));

        assertThat(ResultFormat.decode(Bytes.wrap(result)))
                .isEqualTo(new KvResult.Refused(KvResult.Reason.INVALID_OPERATION));
        assertThat(store.isMigrated()).isFalse();
    }

    private static KvOperation randomOperation(Random random) {
        Bytes key = key(random.nextInt(KEYS));
        Bytes value = Bytes.wrap(new byte[random.nextInt(100_000)]);
        return switch (random.nextInt(10)) {
            case 0 -> new KvOperation.Delete(key);
            case 1 -> new KvOperation.CompareAndSet(key, Optional.empty(), value);
            case 2 ->
                new KvOperation.Scan(
                        key,
                        Optional.of(key(random.nextInt(KEYS))).filter(end -> random.nextBoolean()),
                        1 + random.nextInt(12));
            case 3 -> new KvOperation.Size();
            default -> new KvOperation.Put(key, value);
        };
    }

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) number});
    }

    private Operation operation(KvOperation operation) {
        return Operation.of(
                new ClientId(0), new SequenceNumber(at), Bytes.wrap(OperationFormat.encode(operation)), LEVEL_1);
    }

    private KvResult execute(KeyValueStore store, KvOperation operation) throws Exception {
        return ResultFormat.decode(Bytes.wrap(store.execute(operation(operation))));
    }

    private List<Object> read(KeyValueStore store, Bytes key) throws Exception {
        ReadResult read = store.read(operation(new KvOperation.Get(key)));
        return List.of(Bytes.wrap(read.value()), read.lastChanged());
    }

    private static byte[] snapshot(KeyValueStore store) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        store.snapshot(new SnapshotWriter(bytes));
        return bytes.toByteArray();
    }
}
