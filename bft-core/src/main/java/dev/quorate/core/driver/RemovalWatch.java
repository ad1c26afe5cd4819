package dev.quorate.core.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import java.util.List;
import java.util.Optional;

/**
 * Detects that the cluster has moved on without this replica while it was offline. A replica that has been disconnected
 * from more than f peers for a while queries all peers. It trusts the answer once f+1 of them are in a later epoch and
 * refuse its key, since one of those must be correct. An instance covers one epoch, and is used by one thread at a
 * time.
 */
final class RemovalWatch {
    /** What f+1 peers say. */
    enum Finding {
        /** They remember that this replica was removed. */
        REMOVED,
        /**
         * They do not recognise its key. They may have restarted since its removal, or it may have been assigned a new
         * key.
         */
        UNKNOWN
    }

    /** Longer than a replica lingers after it has seen its own removal. */
    private static final int INTERVALS_BEFORE_ASKING = 70;

    private final ClusterConfig config;
    private final Network network;

    /** The last time at which at most f peers were disconnected. */
    private long connectedNanos;

    RemovalWatch(ClusterConfig config, Network network, long nowNanos) {
        this.config = config;
        this.network = network;
        this.connectedNanos = nowNanos;
    }

    Optional<Finding> tick(long nowNanos) {
        if (config.n() - 1 - network.figures().connectedReplicas().size() <= config.f()) {
            connectedNanos = nowNanos;
            network.stopAsking();
        }
        long intervalNanos = config.limits().period(Limit.STATUS_INTERVAL).toNanos();
        if (nowNanos - connectedNanos < INTERVALS_BEFORE_ASKING * intervalNanos) {
            return Optional.empty();
        }
        List<Network.KeyRefusal> refusals = network.askPeers().stream()
                .filter(refusal -> Epoch.isBefore(config.epoch().code(), refusal.epoch()))
                .toList();
        if (refusals.stream().filter(Network.KeyRefusal::remembersRemoval).count() > config.f()) {
            return Optional.of(Finding.REMOVED);
        }
        return refusals.size() > config.f() ? Optional.of(Finding.UNKNOWN) : Optional.empty();
    }
}
