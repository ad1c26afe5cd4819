package dev.quorate.simulator.node.client;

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
        return new ClientPlan(
                value,
                operationsPerSession,
                concurrentSessions,
                pipeline,
                maxThinkNanos,
                abandonment,
                callsAtEpochEnds,
                attentive);
    }

    public ClientPlan withOperationsPerSession(int value) {
        return new ClientPlan(
                operations,
                value,
                concurrentSessions,
                pipeline,
                maxThinkNanos,
                abandonment,
                callsAtEpochEnds,
                attentive);
    }

    public ClientPlan withConcurrentSessions(int value) {
        return new ClientPlan(
                operations,
                operationsPerSession,
                value,
                pipeline,
                maxThinkNanos,
                abandonment,
                callsAtEpochEnds,
                attentive);
    }

    public ClientPlan withPipeline(int value) {
        return new ClientPlan(
                operations,
                operationsPerSession,
                concurrentSessions,
                value,
                maxThinkNanos,
                abandonment,
                callsAtEpochEnds,
                attentive);
    }

    public ClientPlan withMaxThinkNanos(long value) {
        return new ClientPlan(
                operations,
                operationsPerSession,
                concurrentSessions,
                pipeline,
                value,
                abandonment,
                callsAtEpochEnds,
                attentive);
    }

    public ClientPlan withAbandonment(double value) {
        return new ClientPlan(
                operations,
                operationsPerSession,
                concurrentSessions,
                pipeline,
                maxThinkNanos,
                value,
                callsAtEpochEnds,
                attentive);
    }

    public ClientPlan withCallsAtEpochEnds(boolean value) {
        return new ClientPlan(
                operations,
                operationsPerSession,
                concurrentSessions,
                pipeline,
                maxThinkNanos,
                abandonment,
                value,
                attentive);
    }

    public ClientPlan withAttentive(boolean value) {
        return new ClientPlan(
                operations,
                operationsPerSession,
                concurrentSessions,
                pipeline,
                maxThinkNanos,
                abandonment,
                callsAtEpochEnds,
                value);
    }
}
