package dev.quorate.core.map;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client is charged for the service's time by the steps of its watches. */
class HistoryCostTest {
    @ParameterizedTest
    @CsvSource({"1, 1", "100, 7", "255, 8"})
    void aSearchThatFindsNothingCostsMoreInALargerBatch(int keys, long steps) {
        ChangeHistory history = new ChangeHistory();
        SequenceNumber at = new SequenceNumber(1);
        history.add(
                at,
                IntStream.range(0, keys)
                        .mapToObj(key -> new Change(at, Bytes.wrap(new byte[] {(byte) key}), Optional.empty()))
                        .toList());

        assertThat(history.changes(KeyRange.key(Bytes.fromHex("0000")), SequenceNumber.ZERO, at)
                        .changes())
                .isEmpty();
        assertThat(history.steps()).isEqualTo(steps);
    }
}
