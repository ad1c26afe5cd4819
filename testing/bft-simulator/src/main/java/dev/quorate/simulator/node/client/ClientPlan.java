package dev.quorate.simulator.node.client;

import java.util.function.Consumer;

/**
 * What a client does in a run.
 *
 * @param operations how many in all
 * @param operationsPerSession after how many a session ends and the next one begins
 * @param concurrentSessions how many sessions at a time
 * @param pipeline how many invocations of a session at a time
 * @param maxThinkNanos the longest pause between a result and the next invocation
 * @param abandonment the share of sessions that end before their invocations do, like those of a client that crashes
 * @param callsAtEpochEnds whether a busy session makes another call right after an epoch has ended, before any result comes
 * @param attentive whether it tells its sessions of lost connections and signs calls together, as production's driver does
 */
public record ClientPlan(
        int operations,
        int operationsPerSession,
        int concurrentSessions,
        int pipeline,
        long maxThinkNanos,
        double abandonment,
        boolean callsAtEpochEnds,
        boolean attentive) {
    /** A client that makes these calls one by one, in a single session and without pauses. */
    public static ClientPlan of(int operations) {
        return new ClientPlan(operations, Math.max(1, operations), 1, 1, 0, 0, false, false);
    }

    public ClientPlan withOperations(int value) {
        return with(draft -> draft.operations = value);
    }

    public ClientPlan withOperationsPerSession(int value) {
        return with(draft -> draft.operationsPerSession = value);
    }

    public ClientPlan withConcurrentSessions(int value) {
        return with(draft -> draft.concurrentSessions = value);
    }

    public ClientPlan withPipeline(int value) {
        return with(draft -> draft.pipeline = value);
    }

    public ClientPlan withMaxThinkNanos(long value) {
        return with(draft -> draft.maxThinkNanos = value);
    }

    public ClientPlan withAbandonment(double value) {
        return with(draft -> draft.abandonment = value);
    }

    public ClientPlan withCallsAtEpochEnds(boolean value) {
        return with(draft -> draft.callsAtEpochEnds = value);
    }

    public ClientPlan withAttentive(boolean value) {
        return with(draft -> draft.attentive = value);
    }

    private ClientPlan with(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new ClientPlan(
                draft.operations,
                draft.operationsPerSession,
                draft.concurrentSessions,
                draft.pipeline,
                draft.maxThinkNanos,
                draft.abandonment,
                draft.callsAtEpochEnds,
                draft.attentive);
    }

    /** A mutable copy of this plan. */
    private final class Draft {
        int operations = operations();
        int operationsPerSession = operationsPerSession();
        int concurrentSessions = concurrentSessions();
        int pipeline = pipeline();
        long maxThinkNanos = maxThinkNanos();
        double abandonment = abandonment();
        boolean callsAtEpochEnds = callsAtEpochEnds();
        boolean attentive = attentive();
    }
}
