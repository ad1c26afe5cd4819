package dev.quorate.core.client;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;

/**
 * Which invocations a client orders again by itself when the replicas have forgotten their session or their result: reads, proofs and
 * calls with a key. Any other one may have taken effect, so its caller is told.
 */
final class Repetitions {
    private Repetitions() {}

    static boolean isForgotten(Result result) {
        return result.outcome() == Result.Outcome.SESSION_EVICTED || result.outcome() == Result.Outcome.NUMBER_TOO_OLD;
    }

    static boolean isSafe(ClientEvent.Invoke invoke, ClusterConfig config) {
        return invoke.onlyReads()
                || (invoke.kind() == Request.Kind.OPERATION
                        && keepsOutcomes(config)
                        && CallKey.isKeyed(invoke.operation()));
    }

    /** Whether an outcome outlasts the time in which its call is repeated, whatever a primary does to the agreed time. */
    private static boolean keepsOutcomes(ClusterConfig config) {
        Limits limits = config.limits();
        long repeatedMillis = limits.get(Limit.CLIENT_TIMEOUT) + 3L * limits.get(Limit.MAX_CLOCK_SKEW);
        return config.versions().has(Versions.Feature.KEYED_CALLS)
                && 1000L * limits.get(Limit.KEYED_CALL_SECONDS) > repeatedMillis;
    }
}
