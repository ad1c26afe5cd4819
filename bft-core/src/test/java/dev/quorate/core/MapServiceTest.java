package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MapServiceTest {
    private static final Operation ANY = TestOperations.of(new ClientId(0), new SequenceNumber(1), Bytes.EMPTY);
    private static final Bytes A = Bytes.fromHex("0a");
    private static final Bytes B = Bytes.fromHex("0b");

    /** Executes what a test gives it. */
    private static final class Scripted extends MapService {
        private Consumer<StateMap> script;
        private byte[] result = {};

        void run(Consumer<StateMap> next) throws Exception {
            script = next;
            execute(ANY);
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            script.accept(state);
            return result;
        }

        @Override
        protected ReadResult read(Operation operation, StateMap state) {
            state.put(A, A);
            return ReadResult.of(result);
        }
    }

    private final Scripted service = new Scripted();

    private static Bytes zeros(int length) {
        return Bytes.wrap(new byte[length]);
    }

    @Test
    void anOperationSeesItsWritesAndLosesThemIfItThrowsOrReturnsNull() throws Exception {
        service.run(state -> state.put(A, A));

        assertThatThrownBy(() -> service.run(state -> {
                    state.put(B, B);
                    assertThat(state.delete(A)).isTrue();
                    assertThat(state.delete(A)).isFalse();
                    assertThat(state.get(B)).contains(B);
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        service.result = null;
        assertThatThrownBy(() -> service.run(state -> state.put(B, B))).isInstanceOf(NullPointerException.class);

        assertThat(service.state().withPrefix(Bytes.EMPTY)).containsExactly(new StateMap.Entry(A, A));
        assertThat(service.state().size()).isEqualTo(1);
        assertThat(service.state().bytes()).isEqualTo(2);
    }

    @Test
    void aRangeDoesNotChangeWhileItsLoopWrites() throws Exception {
        service.run(state -> state.put(A, A));
        service.run(state -> {
            for (StateMap.Entry entry : state.withPrefix(A)) {
                state.delete(entry.key());
                state.put(Bytes.fromHex(entry.key().toHex() + "00"), B);
            }
        });

        assertThat(service.state().withPrefix(A)).containsExactly(new StateMap.Entry(Bytes.fromHex("0a00"), B));
    }

    @ParameterizedTest
    @CsvSource({"01, 01 01ff 01ff00", "01ff, 01ff 01ff00", "ff, ff ffff", "00, 00"})
    void aPrefixMayEndWithTheHighestByte(String prefix, String expected) throws Exception {
        service.run(state -> Stream.of("00", "01", "01ff", "01ff00", "02", "ff", "ffff")
                .forEach(key -> state.put(Bytes.fromHex(key), A)));

        assertThat(service.state().withPrefix(Bytes.fromHex(prefix)))
                .extracting(entry -> entry.key().toHex())
                .containsExactly(expected.split(" "));
    }

    @Test
    void eachLimitMayBeReachedAndBeyondItTheClientGetsTheReason() throws Exception {
        Consumer<StateMap> mostWrites =
                state -> IntStream.range(0, StateMap.MAX_WRITES).forEach(i -> state.delete(A));
        Consumer<StateMap> mostBytes =
                state -> IntStream.range(0, 8).forEach(i -> state.put(Bytes.EMPTY, zeros(1 << 20)));
        service.run(state -> state.put(zeros(StateMap.MAX_KEY_BYTES), zeros(StateMap.MAX_VALUE_BYTES)));
        service.run(mostWrites);
        service.run(mostBytes);

        refuses(state -> state.put(zeros(2049), A), "2049 bytes in a key, but at most 2048 are allowed");
        refuses(
                state -> state.put(A, zeros((1 << 20) + 1)),
                "1048577 bytes in a value, but at most 1048576 are allowed");
        refuses(
                mostWrites.andThen(state -> state.put(A, A)),
                "10001 writes in one operation, but at most 10000 are allowed");
        refuses(
                mostBytes.andThen(state -> state.put(A, Bytes.EMPTY)),
                "8388609 bytes written by one operation, but at most 8388608 are allowed");
        assertThat(service.state().get(A)).isEmpty();
    }

    private void refuses(Consumer<StateMap> script, String reason) {
        assertThatThrownBy(() -> service.run(script))
                .isInstanceOf(OperationRefusedException.class)
                .hasMessage(reason);
    }

    @Test
    void nothingButARunningOperationCanWrite() throws Exception {
        List<StateMap> kept = new ArrayList<>();
        service.run(kept::add);

        assertThatThrownBy(() -> kept.get(0).put(A, A)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> service.state().delete(A)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> service.read(ANY)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aServiceThatWrapsItGetsEveryEntryInASnapshot() throws Exception {
        service.run(state -> state.put(A, zeros(5000)));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        service.snapshot(new SnapshotWriter(snapshot));
        service.run(state -> state.put(B, B));

        service.restore(new SnapshotReader(new ByteArrayInputStream(snapshot.toByteArray())));

        assertThat(service.state().withPrefix(Bytes.EMPTY)).containsExactly(new StateMap.Entry(A, zeros(5000)));
    }

    @Test
    void theSnapshotOfAnotherServiceIsNotDroppedSilently() {
        SnapshotReader foreign = new SnapshotReader(new ByteArrayInputStream(new byte[8]));

        assertThatThrownBy(() -> service.serviceMap().install(ANY.sequenceNumber(), Optional.empty(), foreign))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("override restoreFields");
    }
}
