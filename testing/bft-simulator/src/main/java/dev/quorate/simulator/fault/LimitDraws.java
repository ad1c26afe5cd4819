package dev.quorate.simulator.fault;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.simulator.kernel.Randomness;
import java.util.List;

/** Draws the limits of a cluster. They are small, so that a short run meets them. */
final class LimitDraws {
    private LimitDraws() {}

    static void usual(PlanBuilder plan, Randomness random) {
        int interval = random.pick(List.of(1, 2, 4, 4, 8, 8, 16, 32));
        int statusMillis = random.pick(List.of(20, 50, 100));
        plan.limit(Limit.CHECKPOINT_INTERVAL, interval);
        plan.limit(Limit.WINDOW, interval * random.pick(List.of(2, 2, 3, 4, 8)));
        plan.limit(Limit.HISTORY_BYTES, random.pick(List.of(0, 0, 4_000, 64 << 20)));
        plan.limit(Limit.PIPELINE_DEPTH, random.between(1, 8));
        plan.limit(Limit.MAX_BATCH_REQUESTS, random.pick(List.of(1, 2, 4, 16)));
        plan.limit(Limit.SESSIONS_PER_CLIENT, random.between(1, 4));
        plan.limit(Limit.REQUESTS_PER_SESSION, random.pick(List.of(1, 2, 4, 8)));
        plan.limit(Limit.STATUS_INTERVAL, statusMillis);
        plan.limit(Limit.IDLE_STATUS_INTERVAL, statusMillis * random.pick(List.of(2, 5, 10)));
        plan.limit(Limit.CLIENT_RETRY, random.pick(List.of(50, 200, 500)));
        plan.limit(Limit.CLIENT_TIMEOUT, random.pick(List.of(2_000, 10_000, 3_600_000, 3_600_000)));
    }

    static void ofNewCluster(PlanBuilder plan) {
        asDeployed(
                plan,
                Limit.CHECKPOINT_INTERVAL,
                Limit.WINDOW,
                Limit.PIPELINE_DEPTH,
                Limit.MAX_BATCH_REQUESTS,
                Limit.MAX_BATCH_BYTES,
                Limit.SESSIONS_PER_CLIENT,
                Limit.REQUESTS_PER_SESSION);
        patientClients(plan);
    }

    /** These limits decide the outcomes of calls, so a user's service must meet the same ones as in production. */
    static void callRulesOfNewCluster(PlanBuilder plan) {
        asDeployed(
                plan,
                Limit.MAX_CALL_READS,
                Limit.MAX_CALL_READ_BYTES,
                Limit.MAX_CALL_NODE_BYTES,
                Limit.KEYED_CALL_MIB,
                Limit.MAX_PAGE_ENTRIES);
    }

    private static void asDeployed(PlanBuilder plan, Limit... limits) {
        Limits deployed = Limits.defaults().ofNewCluster(plan.replicas.size(), plan.versions);
        for (Limit limit : limits) {
            plan.limit(limit, deployed.get(limit));
        }
    }

    /** With so little room for batches, the large requests of faulty clients use it up. */
    static void forLargeRequests(PlanBuilder plan) {
        plan.limit(Limit.WINDOW_BYTES, Limit.WINDOW_BYTES.min());
        plan.limit(Limit.MAX_OPERATION_BYTES, 64 << 10);
    }

    static void callBudgets(PlanBuilder plan, Randomness random) {
        plan.limit(Limit.MAX_CALL_READS, random.pick(List.of(4, 10, 30)));
        plan.limit(Limit.MAX_CALL_READ_BYTES, random.pick(List.of(5_000, 20_000, 2 << 20)));
        plan.limit(Limit.MAX_CALL_NODE_BYTES, random.between(5_000, 10_000));
    }

    static void rare(PlanBuilder plan, Randomness random) {
        vary(plan, Limit.MAX_BATCH_BYTES, 0.25, List.of(1, 400, 2_000), random);
        vary(plan, Limit.WHOLE_REPLY_BYTES, 0.35, List.of(0, 1, 1 << 20), random);
        vary(plan, Limit.MAX_CLOCK_SKEW, 0.25, List.of(2_000, 60_000, 3_600_000), random);
        if (!plan.has(Feature.ATTACKERS)) { // They draw a timeout that fits their other limits.
            vary(plan, Limit.VIEW_TIMEOUT, 0.5, List.of(50, 100, 100, 300, 300, 2_000), random);
        }
        if (plan.limits.get(Limit.VIEW_TIMEOUT) > Limit.VIEW_TIMEOUT.defaultValue()) {
            patientClients(plan);
        }
        if (plan.has(Feature.LARGE_REQUESTS) && plan.has(Feature.FAULTY_CLIENTS)) {
            // A faulty primary can then fill a window with a few batches.
            vary(plan, Limit.MAX_BATCH_REQUESTS, 0.7, List.of(32), random);
        }
        vary(plan, Limit.PRIMARY_TRIAL_SECONDS, 0.45, List.of(0, 1, 2, 5), random);
        vary(plan, Limit.JOURNAL_MIB, 0.3, List.of(2, 2_048), random);
        vary(plan, Limit.TOOLBOX_QUOTA_PERCENT, 0.3, List.of(150, 1_000_000), random);
        // Shorter than clients wait, so that they also repeat calls whose results have expired.
        vary(plan, Limit.KEPT_RESULT_SECONDS, 0.7, List.of(1, 1, 2), random);
        vary(plan, Limit.VOTES_PER_SIGNATURE, 0.3, List.of(1, 2, 5), random);
    }

    /** Short turns make backlogs. A run that begins with a pause keeps it until its limits change. */
    static void timers(PlanBuilder plan, Randomness random) {
        vary(plan, Limit.TIMERS_PER_BATCH, 0.8, List.of(0, 1, 1, 1, 1, 2, 2, 4), random);
    }

    /** Clients must wait for longer than a request takes, or none could ever complete. */
    static void patientClients(PlanBuilder plan) {
        plan.limit(
                Limit.CLIENT_TIMEOUT,
                Math.max(plan.limits.get(Limit.CLIENT_TIMEOUT), Limit.CLIENT_TIMEOUT.defaultValue()));
    }

    static void vary(PlanBuilder plan, Limit limit, double probability, List<Integer> values, Randomness random) {
        if (random.chance(probability)) {
            plan.limit(limit, random.pick(values));
        }
    }
}
