package dev.quorate.transport.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.crypto.Bytes;

/**
 * What a client has to know of the epoch that it enters. All clients of a process switch at the same moment, and
 * reading a configuration takes milliseconds. So one of them does it, and the others reuse the result.
 *
 * @param ended the configuration before
 * @param change the next one, as it was agreed on
 * @param patience the client's own timeouts
 * @param cluster the configuration in effect
 * @param own the same with that patience
 */
record NextEpoch(ClusterConfig ended, Bytes change, Limits patience, ClusterConfig cluster, ClusterConfig own) {
    static NextEpoch of(ClusterConfig ended, Handover handover, Limits patience) {
        ClusterConfig cluster = Handovers.next(ended, handover);
        Limits limits = cluster.limits()
                .with(Limit.CLIENT_RETRY, patience.get(Limit.CLIENT_RETRY))
                .with(Limit.CLIENT_TIMEOUT, patience.get(Limit.CLIENT_TIMEOUT));
        return new NextEpoch(ended, handover.configuration(), patience, cluster, cluster.withLimits(limits));
    }

    /** Whether {@link #of} would return the same. */
    boolean is(ClusterConfig before, Handover handover, Limits others) {
        StableCertificate end = handover.certificate();
        return ended.equals(before)
                && change.equals(handover.configuration())
                && patience.equals(others)
                && cluster.epoch().begin().equals(end.sequenceNumber())
                && cluster.epoch().state().equals(end.root());
    }
}
