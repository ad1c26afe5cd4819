package dev.quorate.core.smr;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EventTest {
    @Test
    void aMemoryWithAnotherCarryoverKeepsItsHandovers() {
        Event.Recovered memory = new Event.Recovered(new TreeMap<>(), List.of(), false, true)
                .with(new TreeMap<>(Map.of(0L, List.of(Bytes.fromHex("01")))), Optional.of(Bytes.fromHex("02")));
        Carryover other = new Carryover(new Carryover.Timing(1, 0, Optional.empty()), new TreeMap<>());

        assertThat(memory.with(other).carryover()).isEqualTo(other);
        assertThat(memory.with(other).with(Carryover.NONE)).isEqualTo(memory);
    }
}
