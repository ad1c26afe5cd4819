package dev.quorate.simulator.byzantine;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Randomness;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Follows a new signed message with its sender's earlier ones of that type. They go to all replicas, including that sender. */
final class ReplayInBursts implements Behaviour {
    private static final int KEPT = 12;

    private record Source(MessageType type, ReplicaId sender) {}

    private final Randomness random;

    /** Looked up only, never iterated over. */
    private final Map<Source, List<Verified<? extends Message>>> earlier = new HashMap<>();

    /** Two such replicas would otherwise answer each other's replays without end. */
    private final Set<Bytes> seen = new HashSet<>();

    ReplayInBursts(Randomness random) {
        this.random = random;
    }

    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        if (!(message.message() instanceof ReplicaMessage signed)
                || !signed.type().isTransferable()
                || !seen.add(message.frame())) {
            return List.of();
        }
        List<Verified<? extends Message>> known =
                earlier.computeIfAbsent(new Source(signed.type(), signed.replica()), source -> new ArrayList<>());
        List<Verified<? extends Message>> burst = random.chance(chance(signed)) ? random.shuffled(known) : List.of();
        known.add(message);
        if (known.size() > KEPT) {
            known.remove(0);
        }
        return burst.stream().flatMap(old -> adversary.toOthers(old).stream()).toList();
    }

    /** Votes for batches are so frequent that a burst after each would take most of a run's time. */
    private static double chance(ReplicaMessage message) {
        return switch (message.type()) {
            case PRE_PREPARE, PREPARE, MIN_PREPARE, MIN_COMMIT -> 0.03;
            default -> 0.5;
        };
    }
}
