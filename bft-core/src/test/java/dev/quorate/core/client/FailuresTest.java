package dev.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.InvocationException;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import org.junit.jupiter.api.Test;

class FailuresTest {
    @Test
    void theBytesOfARefusalReachTheCallerAlsoIfTheyAreNoText() {
        byte[] reason = {0, (byte) 0xff, (byte) 0xc3};

        InvocationException failure = Failures.of(Result.refused(Bytes.wrap(reason.clone())));

        assertThat(failure.reason()).isEqualTo(InvocationException.Reason.REFUSED);
        assertThat(failure.refusal()).isEqualTo(reason);
    }
}
