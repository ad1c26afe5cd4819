package dev.quorate.core.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateMap;
import dev.quorate.core.TestOperations;
import dev.quorate.crypto.Bytes;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a map remembers for watches. */
class ChangeHistoryTest {
    private static final KeyRange ALL = KeyRange.withPrefix(Bytes.EMPTY);
    private static final Bytes LARGE = Bytes.wrap(new byte[StateMap.MAX_VALUE_BYTES]);

    private ServiceMap.WatchPolicy policy = (client, range, state) -> true;
    private final ServiceMap map = new ServiceMap(
            () -> out -> {}, in -> {}, () -> false, (client, range, state) -> policy.mayWatch(client, range, state));

    @Test
    void aBatchReportsTheLastValueOfEachKeyInTheOrderOfTheKeys() throws Exception {
        put(1, "b", text("1"));
        put(1, "a", text("2"));
        put(1, "b", text("3"));
        write(3, state -> List.of("a", "absent").forEach(key -> state.delete(text(key))));

        assertThat(changes(ALL, 0, 4))
                .isEqualTo(told(4, change(1, "a", text("2")), change(1, "b", text("3")), change(3, "a", null)));
        assertThat(changes(KeyRange.key(text("b")), 0, 4)).isEqualTo(told(4, change(1, "b", text("3"))));
        assertThat(changes(ALL, 1, 2)).isEqualTo(told(2));
    }

    @Test
    void anOperationThatThrowsLeavesNoChange() throws Exception {
        assertThatThrownBy(() -> write(1, state -> {
                    state.put(text("a"), Bytes.EMPTY);
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);

        assertThat(changes(ALL, 0, 1)).isEqualTo(told(1));
        assertThat(map.history().keysAt(at(1))).isEqualTo(ChangedKeys.NONE);
    }

    @Test
    void anAnswerHasWholeBatchesAndOneThatDoesNotFitIsAGap() throws Exception {
        put(1, "a", LARGE);
        put(3, "b", text("fits"));
        put(3, "c", LARGE);
        put(4, "d", LARGE);
        put(4, "e", LARGE);

        assertThat(changes(ALL, 0, 5)).isEqualTo(told(2, change(1, "a", LARGE)));
        assertThat(changes(ALL, 2, 5)).isEqualTo(told(3, change(3, "b", text("fits")), change(3, "c", LARGE)));
        assertThat(changes(ALL, 3, 5)).isEqualTo(gap(5));
        assertThat(changes(KeyRange.key(text("e")), 3, 5)).isEqualTo(told(5, change(4, "e", LARGE)));
    }

    @Test
    void theOldestBatchesAreForgotten() throws Exception {
        for (int at = 1; at <= 16; at++) {
            put(at, "a", LARGE);
        }

        assertThat(changes(KeyRange.key(text("b")), 0, 16)).isEqualTo(gap(16));
        assertThat(changes(KeyRange.key(text("b")), 1, 16)).isEqualTo(told(16));
    }

    @Test
    void aBatchLargerThanTheHistoryIsNotRememberedInPart() throws Exception {
        for (int i = 0; i < 17; i++) {
            put(1, "a", LARGE);
        }
        put(1, "b", Bytes.EMPTY);

        assertThat(changes(KeyRange.key(text("b")), 0, 1)).isEqualTo(gap(1));
        assertThat(map.history().keysAt(at(1)).index()).accepts(KeyRange.key(text("c")));
    }

    @Test
    void theHistoryBeginsAnewWithAnotherState() throws Exception {
        put(1, "a", Bytes.EMPTY);
        map.install(at(8), Optional.empty(), new SnapshotReader(InputStream.nullInputStream()));
        assertThat(changes(ALL, 7, 9)).isEqualTo(gap(9));
        assertThat(changes(ALL, 8, 9)).isEqualTo(told(9));

        map.restoreWhole(new SnapshotReader(InputStream.nullInputStream()));
        assertThat(changes(ALL, 8, 20)).isEqualTo(gap(20));
        put(21, "a", Bytes.EMPTY);
        assertThat(changes(ALL, 19, 21)).isEqualTo(gap(21));
        assertThat(changes(ALL, 20, 21)).isEqualTo(told(21, change(21, "a", Bytes.EMPTY)));
    }

    @Test
    void thePermissionIsJudgedOnlyByAStateThatIsNewEnough() throws Exception {
        policy = (client, range, state) -> {
            state.put(text("a"), Bytes.EMPTY);
            return true;
        };

        assertThat(changes(ALL, 5, 4)).isEqualTo(told(5));
        assertThatThrownBy(() -> changes(ALL, 5, 5))
                .isInstanceOf(OperationRefusedException.class)
                .hasMessage("the service's mayWatch threw java.lang.IllegalStateException");
    }

    @Test
    void changedKeysTouchOnlyTheRangesThatHoldOne() {
        assertThat(new ChangedKeys(List.of(text("d"), text("b"), text("d")), true).index())
                .accepts(ALL, KeyRange.key(text("d")), new KeyRange(text("a"), Optional.of(text("c"))))
                .rejects(KeyRange.withPrefix(text("e")), new KeyRange(text("c"), Optional.of(text("d"))));
    }

    private void put(long at, String key, Bytes value) throws Exception {
        write(at, state -> state.put(text(key), value));
    }

    private void write(long at, Consumer<StateMap> writes) throws Exception {
        map.transact(TestOperations.of(new ClientId(0), at(at), Bytes.EMPTY), state -> {
            writes.accept(state);
            return new byte[0];
        });
    }

    private MapChanges changes(KeyRange range, long after, long executed) throws OperationRefusedException {
        return map.changes(new ClientId(0), range, at(0), at(after), at(executed));
    }

    private static MapChanges told(long position, Change... changes) {
        return new MapChanges(List.of(changes), at(position), false);
    }

    private static MapChanges gap(long position) {
        return new MapChanges(List.of(), at(position), true);
    }

    private static Change change(long at, String key, Bytes value) {
        return new Change(at(at), text(key), Optional.ofNullable(value));
    }

    private static SequenceNumber at(long value) {
        return new SequenceNumber(value);
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
