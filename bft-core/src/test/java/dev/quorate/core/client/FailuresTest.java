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

    @Test
    void aFailureNamesTheLimitThatWasExceeded() {
        assertThat(Failures.of(Result.error(Result.Outcome.RESULT_TOO_LARGE))).hasMessageContaining("maxResultBytes");
        assertThat(Failures.of(Result.error(Result.Outcome.SESSION_EVICTED))).hasMessageContaining("sessionsPerClient");
        assertThat(Failures.ofWatch(InvocationException.Reason.OVERLOADED)).hasMessageContaining("too many watches");
    }

    @Test
    void aFailureOfTheClientItselfTellsItsCause() {
        Throwable cause = new IllegalStateException("why");

        assertThat(Failures.broken(cause)).hasCause(cause);
        assertThat(Failures.blocked(cause)).hasCause(cause);
        assertThat(Failures.notConnected("wrong key", 3)).hasRootCauseMessage("wrong key");
        assertThat(Failures.notAdmitted()).hasMessageContaining("does not admit this client's key");
    }

    @Test
    void keyRefusalsAreCountedWhateverTheMessageSays() {
        assertThat(Failures.keyRefusals(Failures.notConnected("any words", 3))).isEqualTo(3);
        assertThat(Failures.keyRefusals(Failures.notConnected("replica 0: it does not know this key", 0)))
                .isZero();
    }
}
