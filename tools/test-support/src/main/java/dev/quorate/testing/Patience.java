package dev.quorate.testing;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import java.time.Duration;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * How long tests wait for something that has to happen. The limit only ends a test that has failed, so it is far beyond
 * what a slow machine needs. Futures, latches and processes need no limit: {@code junit-platform.properties} has one for
 * the whole test.
 */
public final class Patience {
    public static final Duration LIMIT = Duration.ofMinutes(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private Patience() {}

    /** Waits for a condition. Uncaught exceptions of other threads are ignored: they may belong to another test. */
    public static ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .dontCatchUncaughtExceptions();
    }

    /** The default limits, but clients wait for {@link #LIMIT}. */
    public static Limits limits() {
        return Limits.defaults().with(Limit.CLIENT_TIMEOUT, (int) LIMIT.toMillis());
    }

    /** Patient limits for a test that expects the first view throughout: a slow primary is not replaced. */
    public static Limits limitsWithoutViewChanges() {
        return limits().with(Limit.VIEW_TIMEOUT, Limit.VIEW_TIMEOUT.max());
    }

    /** Asks a replica for its status until it answers. One query times out after two seconds, whatever the limits. */
    public static ReplicaStatus inspect(BftClient client, int replica) {
        return eventually()
                .ignoreExceptionsMatching(e -> e.getCause() instanceof InvocationException failure
                        && failure.reason() == InvocationException.Reason.TIMEOUT)
                .until(() -> client.inspect().get(new ReplicaId(replica)).get(), Objects::nonNull);
    }
}
