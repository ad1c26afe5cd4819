package dev.quorate.sample.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateView;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KvResult.Applied;
import dev.quorate.sample.kv.KvResult.Count;
import dev.quorate.sample.kv.KvResult.Done;
import dev.quorate.sample.kv.KvResult.Entry;
import dev.quorate.sample.kv.KvResult.Page;
import dev.quorate.sample.kv.KvResult.Reason;
import dev.quorate.sample.kv.KvResult.Refused;
import dev.quorate.sample.kv.KvResult.Value;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.KvOperation.CompareAndSet;
import dev.quorate.sample.kv.format.KvOperation.Delete;
import dev.quorate.sample.kv.format.KvOperation.Fill;
import dev.quorate.sample.kv.format.KvOperation.Get;
import dev.quorate.sample.kv.format.KvOperation.Noop;
import dev.quorate.sample.kv.format.KvOperation.Put;
import dev.quorate.sample.kv.format.KvOperation.Scan;
import dev.quorate.sample.kv.format.KvOperation.Size;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

class KeyValueStoreTest {
    private final KeyValueStore store = KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES);

    @Provide
    Arbitrary<List<KvOperation>> histories() {
        return Samples.operations(Samples.fewKeys(), Samples.bytes(2)).list().ofMaxSize(60);
    }

    @Property(seed = "1")
    void theStoreAnswersLikeItsModel(@ForAll("histories") List<KvOperation> history, @ForAll boolean onMap)
            throws Exception {
        KeyValueStore tested = inForm(onMap);
        Model model = new Model();
        for (KvOperation operation : history) {
            assertThat(execute(tested, operation)).isEqualTo(model.execute(operation));
        }
    }

    @Test
    void theClustersQuotaReplacesTheStoresOwn() throws Exception {
        Put put = new Put(Bytes.fromHex("01"), Bytes.wrap(new byte[1000]));
        Operation operation = Operation.of(
                new ClientId(0), new SequenceNumber(2), Bytes.wrap(OperationFormat.encode(put)), CallRules.newest());
        Operation raised =
                operation.withRules(new CallRules(3, Limits.defaults().with(Limit.QUOTA_MIB, 1)));

        assertThat(ResultFormat.decode(Bytes.wrap(KeyValueStore.onMap(500).execute(operation))))
                .isInstanceOf(KvResult.Refused.class);
        assertThat(ResultFormat.decode(Bytes.wrap(KeyValueStore.onMap(500).execute(raised))))
                .isEqualTo(new KvResult.Done());
    }

    @Test
    void outcomesOfCallsWithAKeyAreNoEntries() throws Exception {
        BftClient local = new BftClient() {
            @Override
            public CompletableFuture<byte[]> invoke(byte[] operation) {
                return CompletableFuture.completedFuture(resultOf(
                        store,
                        Operation.of(
                                new ClientId(0), new SequenceNumber(1), Bytes.wrap(operation), CallRules.newest())));
            }

            @Override
            public CompletableFuture<byte[]> read(byte[] operation) {
                return invoke(operation);
            }

            @Override
            public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
                return Map.of();
            }

            @Override
            public void close() {}
        };
        KvClient once = new KvClient(new CallKey("first").on(local));
        KvClient kv = new KvClient(local);
        Bytes key = Bytes.fromHex("01");

        assertThat(once.compareAndSet(key, Optional.empty(), key).get()).isTrue();
        assertThat(once.compareAndSet(key, Optional.empty(), key).get()).isTrue();
        assertThat(kv.size().get()).isOne();
        assertThat(kv.scan(Bytes.EMPTY, Optional.empty(), 10).get().entries()).hasSize(1);
    }

    @Test
    void aHaltCanNameTheOperation() {
        assertThat(methodOf(OperationFormat.encode(new Get(Bytes.fromHex("01")))))
                .contains("get");
        assertThat(methodOf(OperationFormat.encode(new KvOperation.Migrate()))).contains("migrate");
        assertThat(methodOf(new byte[] {-1})).isEmpty();
        assertThat(methodOf(new byte[0])).isEmpty();
    }

    private Optional<String> methodOf(byte[] operation) {
        return store.methodOf(
                Operation.of(new ClientId(0), SequenceNumber.ZERO, Bytes.wrap(operation), CallRules.newest()));
    }

    @Test
    void aCallPastItsBudgetIsRefusedWithTheReason() throws Exception {
        execute(store, new Put(Bytes.fromHex("01"), Bytes.wrap(new byte[100])));
        Operation get = Operation.of(
                new ClientId(0),
                new SequenceNumber(2),
                Bytes.wrap(OperationFormat.encode(new Get(Bytes.fromHex("01")))),
                new CallRules(3, Limits.defaults().with(Limit.MAX_CALL_READ_BYTES, 50)));

        assertThatThrownBy(() -> store.execute(get))
                .isInstanceOf(OperationRefusedException.class)
                .hasMessageContaining("maxCallReadBytes");
    }

    @Property(seed = "1")
    void aSnapshotHoldsTheWholeState(@ForAll("histories") List<KvOperation> history) throws Exception {
        KeyValueStore original = KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES);
        for (KvOperation operation : history) {
            execute(original, operation);
        }
        KeyValueStore restored = KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES);
        execute(restored, new Put(Bytes.fromHex("abcdef"), Bytes.EMPTY));
        byte[] snapshot = snapshot(original);
        restore(restored, snapshot);

        assertThat(snapshot(restored)).isEqualTo(snapshot);
        Scan everything = new Scan(Bytes.EMPTY, Optional.empty(), KvLimits.MAX_SCAN_ENTRIES);
        assertThat(execute(restored, everything)).isEqualTo(execute(original, everything));
    }

    @Property(seed = "1")
    void equalStatesWriteEqualBytesWhateverLedToThem(@ForAll("histories") List<KvOperation> history) throws Exception {
        KeyValueStore original = KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES);
        for (KvOperation operation : history) {
            execute(original, operation);
        }
        Bytes scratch = Bytes.fromHex("abcdef");
        execute(original, new Put(scratch, Bytes.EMPTY));
        execute(original, new Delete(scratch));
        Page page = (Page) execute(original, new Scan(Bytes.EMPTY, Optional.empty(), KvLimits.MAX_SCAN_ENTRIES));
        List<Entry> backwards = new ArrayList<>(page.entries());
        Collections.reverse(backwards);
        KeyValueStore rebuilt = KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES);
        execute(rebuilt, new Put(scratch, Bytes.EMPTY));
        execute(rebuilt, new Delete(scratch));
        for (Entry entry : backwards) {
            execute(rebuilt, new Put(entry.key(), entry.value()));
        }

        assertThat(snapshot(rebuilt)).isEqualTo(snapshot(original));
    }

    @Property(seed = "1")
    void anyBytesGetAnAnswer(@ForAll byte[] bytes) throws Exception {
        KeyValueStore tested = KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES);
        KvResult result = ResultFormat.decode(Bytes.wrap(tested.execute(operation(bytes))));
        boolean valid;
        try {
            OperationFormat.decode(Bytes.copyOf(bytes));
            valid = true;
        } catch (FormatException e) {
            valid = false;
        }
        assertThat(result.equals(new Refused(Reason.INVALID_OPERATION))).isEqualTo(!valid);
    }

    @Test
    void aScanStopsAtTheSizeOfAResultAndGoesOnFromThere() throws Exception {
        Bytes large = Bytes.wrap(new byte[KvLimits.MAX_VALUE_BYTES]);
        for (int i = 0; i < 5; i++) {
            execute(store, new Put(key(i), large));
        }
        List<Bytes> found = new ArrayList<>();
        Bytes from = Bytes.EMPTY;
        boolean more = true;
        while (more) {
            byte[] answer = store.execute(operation(OperationFormat.encode(new Scan(from, Optional.empty(), 100))));
            assertThat(answer).hasSizeLessThanOrEqualTo(KvLimits.MAX_RESULT_BYTES);
            Page page = (Page) ResultFormat.decode(Bytes.wrap(answer));
            assertThat(page.entries()).isNotEmpty();
            page.entries().forEach(entry -> found.add(entry.key()));
            more = page.more();
            from = Bytes.fromHex(found.get(found.size() - 1).toHex() + "00");
        }
        assertThat(found).containsExactly(key(0), key(1), key(2), key(3), key(4));
    }

    @Test
    void aScanFillsAResultToTheLastByte() throws Exception {
        // Two entries that fill a page exactly, and a third that no longer fits.
        int header = ResultFormat.pageBytes(2, 0);
        int second = KvLimits.MAX_RESULT_BYTES - header - 2 - KvLimits.MAX_VALUE_BYTES;
        execute(store, new Put(key(1), Bytes.wrap(new byte[KvLimits.MAX_VALUE_BYTES])));
        execute(store, new Put(key(2), Bytes.wrap(new byte[second])));
        execute(store, new Put(key(3), Bytes.EMPTY));

        byte[] answer = store.execute(operation(OperationFormat.encode(new Scan(Bytes.EMPTY, Optional.empty(), 100))));

        assertThat(answer).hasSize(KvLimits.MAX_RESULT_BYTES);
        Page page = (Page) ResultFormat.decode(Bytes.wrap(answer));
        assertThat(page.entries()).hasSize(2);
        assertThat(page.more()).isTrue();
    }

    @Test
    void aFullStoreRefusesToGrowAndStillTakesTheRest() throws Exception {
        KeyValueStore small = KeyValueStore.onMap(3 * (1 + 10 + KvLimits.ENTRY_OVERHEAD_BYTES));
        Bytes value = Bytes.wrap(new byte[10]);
        for (int i = 0; i < 3; i++) {
            assertThat(execute(small, new Put(key(i), value))).isEqualTo(new Done());
        }
        Put oneMore = new Put(key(3), Bytes.EMPTY);

        assertThat(execute(small, oneMore)).isEqualTo(new Refused(Reason.STORE_FULL));
        assertThat(execute(small, new CompareAndSet(key(3), Optional.empty(), value)))
                .isEqualTo(new Refused(Reason.STORE_FULL));
        assertThat(execute(small, new Get(key(3)))).isEqualTo(new Value(Optional.empty()));
        assertThat(execute(small, new Put(key(0), Bytes.wrap(new byte[11])))).isEqualTo(new Refused(Reason.STORE_FULL));
        assertThat(execute(small, new Put(key(0), value))).isEqualTo(new Done());
        assertThat(execute(small, new Delete(key(1)))).isEqualTo(new Applied(true));
        assertThat(execute(small, oneMore)).isEqualTo(new Done());
        assertThat(execute(small, new Size())).isEqualTo(new Count(3));
    }

    @Test
    void aRestoredStoreKnowsHowFullItIs() throws Exception {
        long room = 2 * (1 + 10 + KvLimits.ENTRY_OVERHEAD_BYTES);
        KeyValueStore original = KeyValueStore.onMap(room);
        execute(original, new Put(key(0), Bytes.wrap(new byte[10])));
        KeyValueStore restored = KeyValueStore.onMap(room);
        restore(restored, snapshot(original));

        assertThat(execute(restored, new Put(key(1), Bytes.wrap(new byte[11]))))
                .isEqualTo(new Refused(Reason.STORE_FULL));
        assertThat(execute(restored, new Put(key(1), Bytes.wrap(new byte[10])))).isEqualTo(new Done());
    }

    @Test
    void aStateOfAStoreOfAnotherSizeIsRefused() throws Exception {
        byte[] snapshot = snapshot(KeyValueStore.onMap(1 << 20));
        assertThatThrownBy(() -> restore(store, snapshot))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("1048576")
                .hasMessageContaining("give all replicas the same size");
    }

    @Test
    void aFillPutsDistinctValuesIfThereIsRoomForAll() throws Exception {
        KeyValueStore small = KeyValueStore.onMap(3 * (Long.BYTES + 9 + KvLimits.ENTRY_OVERHEAD_BYTES))
                .permittingFill();
        assertThat(execute(store, new Fill(0, 1, 9)))
                .as("an ordinary store")
                .isEqualTo(new Refused(Reason.INVALID_OPERATION));

        assertThat(execute(small, new Fill(0, 4, 9))).isEqualTo(new Refused(Reason.STORE_FULL));
        assertThat(execute(small, new Size())).isEqualTo(new Count(0));
        assertThat(execute(small, new Fill(0, 3, 9))).isEqualTo(new Done());
        List<Entry> entries = ((Page) execute(small, new Scan(Bytes.EMPTY, Optional.empty(), 9))).entries();
        assertThat(entries).extracting(Entry::key).containsExactly(Fill.key(0), Fill.key(1), Fill.key(2));
        // The first outputs of SplitMix64 with the seed 0.
        assertThat(entries)
                .extracting(Entry::value)
                .doesNotHaveDuplicates()
                .startsWith(Bytes.fromHex("e220a8397b1dcdaf6e"));
    }

    @Test
    void theLargestFillsStayWithinTheLimitsOfAnOperation() throws Exception {
        for (int valueBytes : List.of(0, 256, KvLimits.MAX_VALUE_BYTES)) {
            int most = Fill.maxCount(valueBytes);
            assertThat(execute(store.permittingFill(), new Fill(0, most, valueBytes)))
                    .isEqualTo(new Done());
            assertThatThrownBy(() -> new Fill(0, most + 1, valueBytes)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> new Fill(Long.MAX_VALUE, 1, 0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theLayoutInTheMapStays() {
        executeAt(5, new Put(key(7), key(9)));
        executeAt(6, new Put(key(8), key(9)));
        executeAt(7, new Delete(key(8)));

        assertThat(store.state().withPrefix(Bytes.EMPTY))
                .extracting(entry -> entry.key().toHex() + " " + entry.value().toHex())
                .containsExactly("00 0000000000000007", "0107 000000000000000509");
    }

    @Test
    void aNoopReturnsAsManyBytesAsAsked() throws Exception {
        assertThat(execute(store, new Noop(Bytes.fromHex("0102"), 3)))
                .isEqualTo(new KvResult.Padding(Bytes.fromHex("000000")));
        assertThat(execute(store, new Size())).isEqualTo(new Count(0));
    }

    @Property(seed = "1")
    void aViewHoldsTheStateOfItsMomentWhateverHappensMeanwhile(
            @ForAll("histories") List<KvOperation> before,
            @ForAll("histories") List<KvOperation> meanwhile,
            @ForAll("histories") List<KvOperation> after,
            @ForAll boolean onMap)
            throws Exception {
        KeyValueStore tested = inForm(onMap);
        Model model = new Model();
        for (KvOperation operation : before) {
            assertThat(execute(tested, operation)).isEqualTo(model.execute(operation));
        }
        byte[] expected = snapshot(tested);
        StateView view = tested.freeze().orElseThrow();
        for (KvOperation operation : meanwhile) {
            assertThat(execute(tested, operation)).isEqualTo(model.execute(operation));
        }
        byte[] expectedAfter = snapshot(tested);

        ByteArrayOutputStream written = new ByteArrayOutputStream();
        view.write(new SnapshotWriter(written));
        assertThat(written.toByteArray()).isEqualTo(expected);
        view.close();
        assertThat(snapshot(tested)).isEqualTo(expectedAfter);
        for (KvOperation operation : after) {
            assertThat(execute(tested, operation)).isEqualTo(model.execute(operation));
        }
    }

    @Test
    void aReadSaysWhenItsKeyLastChanged() throws Exception {
        executeAt(5, new Put(key(0), key(9)));
        executeAt(6, new Put(key(1), key(9)));
        assertRead(key(0), Optional.of(key(9)), 5);
        executeAt(7, new Put(key(0), key(8)));
        executeAt(8, new CompareAndSet(key(0), Optional.of(key(8)), key(9)));
        // The value came back, but not the stamp.
        assertRead(key(0), Optional.of(key(9)), 8);
        executeAt(9, new CompareAndSet(key(0), Optional.of(key(8)), key(9)));
        assertRead(key(0), Optional.of(key(9)), 8);
    }

    @Test
    void whatIsNotThereChangedNoLaterThanTheLastRemoval() throws Exception {
        assertRead(key(0), Optional.empty(), 0);
        executeAt(5, new Put(key(0), key(9)));
        executeAt(6, new Delete(key(0)));
        assertRead(key(0), Optional.empty(), 6);
        assertRead(key(1), Optional.empty(), 6);
        executeAt(7, new Delete(key(0)));
        assertRead(key(0), Optional.empty(), 6);
        byte[] snapshot = snapshot(store);
        restore(store, snapshot);
        assertRead(key(0), Optional.empty(), 6);
    }

    @Test
    void onlyAGetIsReadWithoutBeingOrdered() {
        for (KvOperation operation : List.of(new Put(key(0), key(1)), new Size(), new Delete(key(0)))) {
            assertThatThrownBy(() -> store.read(operation(OperationFormat.encode(operation))))
                    .isInstanceOf(UnsupportedOperationException.class);
        }
        assertThatThrownBy(() -> store.read(operation(new byte[] {99}))).isInstanceOf(FormatException.class);
    }

    private void executeAt(long at, KvOperation operation) {
        resultOf(
                store,
                Operation.of(
                        new ClientId(0),
                        new SequenceNumber(at),
                        Bytes.copyOf(OperationFormat.encode(operation)),
                        CallRules.newest()));
    }

    private void assertRead(Bytes key, Optional<Bytes> value, long stamp) throws FormatException {
        ReadResult read = store.read(operation(OperationFormat.encode(new Get(key))));
        assertThat(ResultFormat.decode(Bytes.wrap(read.value()))).isEqualTo(new Value(value));
        assertThat(read.lastChanged()).contains(new SequenceNumber(stamp));
    }

    @Test
    void aSnapshotOfAnotherFormatIsRefused() {
        assertThatThrownBy(() -> restore(store, new byte[] {0, 0, 0, 9, 0, 0, 0, 0}))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("format 9");
    }

    private static KeyValueStore inForm(boolean onMap) {
        return onMap ? KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES) : new KeyValueStore();
    }

    private static Bytes key(int i) {
        return Bytes.wrap(new byte[] {(byte) i});
    }

    private static Operation operation(byte[] bytes) {
        return Operation.of(new ClientId(0), new SequenceNumber(1), Bytes.copyOf(bytes), CallRules.newest());
    }

    private static KvResult execute(KeyValueStore store, KvOperation operation) throws FormatException {
        return ResultFormat.decode(Bytes.wrap(resultOf(store, operation(OperationFormat.encode(operation)))));
    }

    private static byte[] resultOf(KeyValueStore store, Operation operation) {
        return assertDoesNotThrow(() -> store.execute(operation));
    }

    private static byte[] snapshot(KeyValueStore store) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (SnapshotWriter out = new SnapshotWriter(bytes)) {
            store.snapshot(out);
        }
        return bytes.toByteArray();
    }

    private static void restore(KeyValueStore store, byte[] snapshot) throws IOException {
        try (SnapshotReader in = new SnapshotReader(new ByteArrayInputStream(snapshot))) {
            store.restore(in);
        }
    }
}
