package dev.quorate.simulator.observation;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;

/**
 * The sizes of quorums, computed independently of the protocols.
 *
 * @param q the size of a certificate
 */
public record Quorums(int n, int f, int q) {
    public static Quorums of(ClusterConfig config) {
        int n = config.replicas().size();
        boolean isPbft = config.protocol() == Protocol.PBFT;
        int f = (n - 1) / (isPbft ? 3 : 2);
        // Two quorums share a correct replica in PBFT, and any replica in MinBFT.
        int shared = isPbft ? f + 1 : 1;
        return new Quorums(n, f, (n + shared + 1) / 2);
    }

    /** The smallest number of replicas that includes a correct one. */
    public int weak() {
        return f + 1;
    }

    /** The quorum of a fast read. It shares a correct replica with each other one, and with each certificate. */
    public int read() {
        return Math.max((n + f + 2) / 2, n + f + 1 - q);
    }

    public ReplicaId primary(View view) {
        return new ReplicaId((int) (view.number() % n));
    }
}
