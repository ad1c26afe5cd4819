package dev.quorate.core.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import java.util.List;
import java.util.Optional;

/**
 * Finds out whether the cluster went on without this replica while it was away. A replica that has missed more than f peers for a
 * while asks all of them. It believes f+1 that are in a later epoch and refuse its key: one of them is correct. A watch serves one
 * epoch, and one thread at a time.
 */
final class RemovalWatch {
    /** What f+1 peers say. */
    enum Finding {
        /** They remember that this replica was removed. */
        REMOVED,
        /** They do not know its key. Perhaps they have restarted since it was removed, or it has got another key. */
        UNKNOWN
    }

    /** Longer than the farewell of a replica that has seen its own removal. */
    private static final int INTERVALS_BEFORE_ASKING = 70;

    private final ClusterConfig config;
    private final Network network;

    /** When the replica last missed at most f peers. */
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
