package dev.quorate.core.smr;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class EffectsTest {
    @Test
    void aRecordThatComesFirstStandsBeforeAllRecordsButOvertakesNothingElse() {
        Effects effects = new Effects();
        Effect.Persist first = new Effect.Persist(new SequenceNumber(1), Bytes.EMPTY);
        Effect.Persist other = new Effect.Persist(new SequenceNumber(2), Bytes.EMPTY);
        Effect noRecord = new Effect.RenewUsig(1);
        List.of(noRecord, other, noRecord).forEach(effects::add);

        effects.persistFirst(first);

        assertThat(effects.take()).containsExactly(noRecord, first, other, noRecord);
    }
}
