package dev.quorate.core.minbft;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.TestCluster;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import dev.quorate.usig.Usig;
import java.util.Optional;

/** The keys and trusted counters of a cluster of MinBFT with one client. */
final class Keys {
    private final TestCluster cluster;

    Keys(int replicas, Limits limits) {
        cluster = TestCluster.of(Protocol.MINBFT, replicas, 1, limits);
    }

    /** The first configuration. */
    ClusterConfig config() {
        return cluster.config();
    }

    /** Of a replica in one epoch. */
    Sealer sealer(ClusterConfig config, int replica, Usig usig) {
        return new Sealer(
                config.clusterId(),
                config.epoch().code(),
                replica,
                signer(cluster.replica(replica)),
                Optional.of(usig));
    }

    /** The client's request with that number, in one epoch. */
    Verified<Request> request(ClusterConfig config, long number, Bytes operation) {
        return new Sealer(config.clusterId(), config.epoch().code(), 0, signer(cluster.client(0)))
                .seal(new Request(new RequestId(new ClientId(0), 1, number), operation));
    }

    private static Signer signer(Identity of) {
        try {
            return SignatureScheme.named(SignatureScheme.DEFAULT).signer(of.key());
        } catch (InvalidKeyException e) {
            throw new AssertionError(e);
        }
    }
}
