package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.client.Failures;
import org.junit.jupiter.api.Test;

class ClientOptionsTest {
    @Test
    void onlyAnUnknownFateSaysThatAWriteMayHaveTakenEffect() {
        assertThat(ClientOptions.explained(Failures.of(Reason.SESSION_EVICTED)))
                .hasMessageContaining("may have taken effect");
        assertThat(ClientOptions.explained(Failures.of(Reason.OVERLOADED))).hasMessageNotContaining("may have");
    }
}
