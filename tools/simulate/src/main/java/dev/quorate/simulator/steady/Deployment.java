package dev.quorate.simulator.steady;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Versions;

/**
 * Replicas at separate sites, and their load. Clients call in a closed loop, and have unlimited links.
 *
 * @param mbit of each replica's uplink, and of its downlink
 * @param delayMillis between any two members, one way
 * @param depth how many calls each client keeps under way
 * @param fastReads whether the calls are fast reads instead of writes
 */
public record Deployment(
        int replicas,
        int mbit,
        int delayMillis,
        int clients,
        int depth,
        int requestBytes,
        int resultBytes,
        int stripeBytes,
        boolean fastReads) {
    private static final int MAX_DEPTH = 512;

    public Deployment {
        require("replicas", replicas, 3, 64);
        require("Mbit/s", mbit, 1, 100_000);
        require("the delay", delayMillis, 0, 1_000);
        require("the bytes for stripes", stripeBytes, 0, Limit.STRIPE_BYTES.max());
        require("clients", clients, 1, 1_024);
        require("the depth", depth, 1, MAX_DEPTH);
        require("a request's bytes", requestBytes, 1, Limit.MAX_OPERATION_BYTES.defaultValue());
        require("a result's bytes", resultBytes, 0, Limit.MAX_RESULT_BYTES.defaultValue());
    }

    private static void require(String what, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(what + " must be from " + min + " to " + max + ", not " + value);
        }
    }

    /** On links of 20 Mbit/s and 25 ms, with small results. */
    static Deployment of(int replicas, int clients, int requestBytes) {
        return new Deployment(replicas, 20, 25, clients, 1, requestBytes, 8, 0, false);
    }

    Deployment withReplicas(int n) {
        return new Deployment(n, mbit, delayMillis, clients, depth, requestBytes, resultBytes, stripeBytes, fastReads);
    }

    Deployment withLinks(int newMbit, int newDelayMillis) {
        return new Deployment(
                replicas, newMbit, newDelayMillis, clients, depth, requestBytes, resultBytes, stripeBytes, fastReads);
    }

    Deployment withDepth(int calls) {
        return new Deployment(
                replicas, mbit, delayMillis, clients, calls, requestBytes, resultBytes, stripeBytes, fastReads);
    }

    Deployment withResults(int bytes) {
        return new Deployment(replicas, mbit, delayMillis, clients, depth, requestBytes, bytes, stripeBytes, fastReads);
    }

    Deployment withStripes() {
        return new Deployment(
                replicas, mbit, delayMillis, clients, depth, requestBytes, resultBytes, 16 << 10, fastReads);
    }

    Deployment withFastReads() {
        return new Deployment(
                replicas, mbit, delayMillis, clients, depth, requestBytes, resultBytes, stripeBytes, true);
    }

    /** These limits, with the changes that a new cluster file has. */
    Limits limits(Limits base) {
        return base.with(Limit.STRIPE_BYTES, stripeBytes).ofNewCluster(replicas, Versions.newest(0));
    }
}
