package dev.quorate.simulator.steady;

import dev.quorate.core.Limits;
import java.util.function.UnaryOperator;

/**
 * A cluster's surroundings, and what its correct clients do. They call in a closed loop.
 *
 * @param linkMillis the delay of each link, one way
 * @param seconds how long it is measured
 * @param pipeline how many calls client 0 keeps under way; the others keep one
 * @param slowMachines whether a replica takes in only 5 MB a second, like a JVM that has just started
 * @param uiMillis how long a USIG takes for a UI
 * @param limits changes the setting's limits
 */
record Workload(
        int linkMillis,
        int seconds,
        int clients,
        int pipeline,
        Calls calls,
        int requestBytes,
        int resultBytes,
        boolean slowMachines,
        int uiMillis,
        UnaryOperator<Limits> limits) {

    /** What the clients ask for. */
    enum Calls {
        WRITES,
        FAST_READS,
        /** Reads that are ordered, in a cluster that is configured for fast ones. */
        ORDERED_READS,
        /** A write and a request for a checkpoint in turn, with a pause in which the cluster becomes idle. */
        CHECKPOINTS
    }

    /** Two clients with one small write each. */
    static Workload of(int linkMillis, int seconds) {
        return new Workload(linkMillis, seconds, 2, 1, Calls.WRITES, 16, 8, false, 0, UnaryOperator.identity());
    }

    Workload withClients(int number, int firstPipeline) {
        return new Workload(
                linkMillis,
                seconds,
                number,
                firstPipeline,
                calls,
                requestBytes,
                resultBytes,
                slowMachines,
                uiMillis,
                limits);
    }

    Workload withCalls(Calls kind, int request, int result) {
        return new Workload(
                linkMillis, seconds, clients, pipeline, kind, request, result, slowMachines, uiMillis, limits);
    }

    Workload withMachines(boolean slow, int millisForUi) {
        return new Workload(
                linkMillis, seconds, clients, pipeline, calls, requestBytes, resultBytes, slow, millisForUi, limits);
    }

    Workload withLimits(UnaryOperator<Limits> change) {
        return new Workload(
                linkMillis,
                seconds,
                clients,
                pipeline,
                calls,
                requestBytes,
                resultBytes,
                slowMachines,
                uiMillis,
                change);
    }
}
