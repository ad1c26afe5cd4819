package dev.quorate.gateway.http;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.operator.cli.CliException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import org.slf4j.LoggerFactory;

/** A gateway is one client, so all its callers share one quota for the outcomes of their keyed writes. */
final class OutcomeQuota {
    /** The weight of an outcome with a short method name and a small result, as in docs/operate/quotas.md. */
    private static final int SMALL_OUTCOME_BYTES = 182;

    private OutcomeQuota() {}

    /** Logs the rate that the quota sustains, or throws if no write could succeed. */
    static void check(Limits limits, boolean requiresKeys) {
        int mib = limits.get(Limit.KEYED_CALL_MIB);
        if (mib > 0) {
            LoggerFactory.getLogger(OutcomeQuota.class)
                    .info(
                            "The outcome quota sustains about {} keyed writes a second with small results, for all callers together. For more, raise keyedCallMib, which is {}",
                            writesPerSecond(limits),
                            mib);
        } else if (requiresKeys) {
            throw CliException.mistake("no write could succeed, because the gateway requires idempotency keys and the"
                    + " limit keyedCallMib is 0. Raise it with 'limits set', or make all"
                    + " tokens read-only. With --no-require-idempotency-key, a retried write can run twice");
        }
    }

    /** Three significant digits, so that a small quota does not show as 0. */
    static String writesPerSecond(Limits limits) {
        return BigDecimal.valueOf((long) limits.get(Limit.KEYED_CALL_MIB) << 20)
                .divide(
                        BigDecimal.valueOf((long) SMALL_OUTCOME_BYTES * limits.get(Limit.KEYED_CALL_SECONDS)),
                        new MathContext(3, RoundingMode.DOWN))
                .toPlainString();
    }
}
