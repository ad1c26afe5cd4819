package dev.quorate.core.config;

import dev.quorate.core.Limit;
import dev.quorate.core.Versions;

/** The feature level from which a configuration may name each limit. */
public final class LimitLevels {
    private LimitLevels() {}

    public static boolean existsAt(Limit limit, Versions versions) {
        return versions.level() >= firstLevel(limit);
    }

    public static int firstLevel(Limit limit) {
        return switch (limit) {
            case MAX_CALL_READS,
                    MAX_CALL_READ_BYTES,
                    MAX_CALL_NODE_BYTES,
                    QUOTA_MIB,
                    KEYED_CALL_MIB,
                    KEYED_CALL_SECONDS -> 3;
            case PRIMARY_TRIAL_SECONDS, MAX_PAGE_ENTRIES -> 4;
            case STRIPE_BYTES, TIMERS_PER_BATCH, JOURNAL_MIB, TOOLBOX_QUOTA_PERCENT -> 5;
            case KEPT_RESULT_SECONDS -> 6;
            case VOTES_PER_SIGNATURE -> 7;
            default -> 1;
        };
    }
}
