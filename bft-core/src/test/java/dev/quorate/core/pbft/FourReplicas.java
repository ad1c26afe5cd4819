package dev.quorate.core.pbft;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;

/** A cluster of PBFT with fast reads, K = 4 and L = 8, and a client that works with it. */
abstract class FourReplicas {
    final ConfigAndKeys keys = ConfigAndKeys.of(
            Protocol.PBFT,
            4,
            4,
            Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8),
            true);
    LoopbackCluster cluster = new LoopbackCluster(keys);
    private int requests;

    void execute(int times) {
        for (int i = 0; i < times; i++) {
            cluster.request(0, "op" + requests++, 0, 1, 2, 3);
            cluster.run();
        }
    }

    /** If an absent replica is the first primary of the epoch, the others notice that it is not connected. */
    void passOver(int absent) {
        for (int replica = 0; replica < 4; replica++) {
            if (replica != absent && cluster.status(replica).primary().value() == absent) {
                cluster.deliverDisconnect(replica, absent);
            }
        }
        cluster.run();
    }

    /** Cuts off replica 1 or 2, whichever is a backup, so that all others are needed. Returns which. */
    int cutOffABackup() {
        int backup = cluster.status(0).primary().value() == 2 ? 1 : 2;
        cluster.cutOff(backup);
        return backup;
    }

    /** How many requests were made so far. */
    int requests() {
        return requests;
    }
}
