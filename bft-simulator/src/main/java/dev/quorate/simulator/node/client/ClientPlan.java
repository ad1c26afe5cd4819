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
        boolean attentive) {}
