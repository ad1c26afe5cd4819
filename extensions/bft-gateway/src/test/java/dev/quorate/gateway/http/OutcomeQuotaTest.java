package dev.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutcomeQuotaTest {
    @ParameterizedTest
    @CsvSource({"2048, 86400, 136", "2048, 3600, 3270", "1, 86400, 0.0666"})
    void theRateFollowsFromTheQuotaAndTheRetention(int mib, int seconds, String rate) {
        Limits limits = Limits.defaults().with(Limit.KEYED_CALL_MIB, mib).with(Limit.KEYED_CALL_SECONDS, seconds);
        assertThat(OutcomeQuota.writesPerSecond(limits)).isEqualTo(rate);
    }
}
