package dev.quorate.simulator.steady;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import java.util.OptionalInt;

/**
 * The cluster in which a case is measured.
 *
 * @param f how many faulty replicas the cluster tolerates. It is the smallest one that does, unless the case has its own size
 * @param seconds how long each case is measured; empty for its own length
 * @param limits of the cluster, unless a case names others
 */
public record Setting(Protocol protocol, int f, long seed, OptionalInt seconds, Limits limits) {
    public Setting {
        if (f < 1) {
            throw new IllegalArgumentException("f must be at least 1, not " + f);
        }
        if (seconds.orElse(1) < 1) {
            throw new IllegalArgumentException("a case must last at least 1 second, not " + seconds.getAsInt());
        }
    }

    Setting with(Limit limit, int value) {
        return new Setting(protocol, f, seed, seconds, limits.with(limit, value));
    }

    Setting withSeed(long other) {
        return new Setting(protocol, f, other, seconds, limits);
    }

    int replicas() {
        return (protocol == Protocol.PBFT ? 3 : 2) * f + 1;
    }
}
