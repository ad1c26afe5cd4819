package dev.quorate.core.minbft;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Identity;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.Usig;

/** The keys and trusted counters of a cluster of MinBFT with one client. */
final class Keys {
    private final ConfigAndKeys cluster;

    Keys(ConfigAndKeys cluster) {
        this.cluster = cluster;
    }

    /** The first configuration. */
    ClusterConfig config() {
        return cluster.config();
    }

    Identity replica(int id) {
        return cluster.replica(id);
    }

    /** Of a replica in one epoch. */
    Sealer sealer(ClusterConfig config, int replica, Usig usig) {
        return cluster.in(config).replicaSealer(replica, usig);
    }

    /** The client's request with that number, in one epoch. */
    Verified<Request> request(ClusterConfig config, long number, Bytes operation) {
        return request(config, new Request(new RequestId(new ClientId(0), 1, number), operation));
    }

    Verified<Complaint> complaint(long lateMillis) {
        return cluster.clientSealer(0).seal(new Complaint(new ClientId(0), lateMillis, 0));
    }

    Verified<Request> request(ClusterConfig config, Request request) {
        return cluster.in(config).clientSealer(0).seal(request);
    }
}
