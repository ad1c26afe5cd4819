package dev.quorate.core.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.quorate.core.ClientId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestOperations;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import org.junit.jupiter.api.Test;

class CallMeterTest {
    private long now;
    private final CallMeter meter = new CallMeter(() -> now);

    private void call(int client, long nanos, int resultBytes) {
        meter.begin(TestOperations.of(new ClientId(client), new SequenceNumber(1), Bytes.EMPTY));
        now += nanos;
        meter.onResult(Result.ok(Bytes.wrap(new byte[resultBytes])));
    }

    @Test
    void aClientPaysForTheTimeOfItsCallsAndTheSizeOfTheirResults() {
        call(0, 10, 1_000);
        call(1, 7, 0);
        call(0, 20, 0);
        assertThat(meter.finish().nanos()).containsOnly(entry(new ClientId(0), 4_030L), entry(new ClientId(1), 7L));
    }
}
