package dev.quorate.simulator.fault;

import dev.quorate.core.ReplicaId;
import dev.quorate.simulator.byzantine.ByzantineKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A replica that counts among the {@code f} of a run.
 *
 * @param kinds how it lies, where its nature is to lie; in the order in which messages pass through them
 */
public record FaultyReplica(ReplicaId id, Nature nature, List<ByzantineKind> kinds) {
    /** What makes it faulty. */
    public enum Nature {
        /** It lies. */
        BYZANTINE,
        /** Two copies of it run. */
        TWINS,
        /** It may crash, and does not remember what it said when it comes back. */
        AMNESIC,
        /** The replica is {@link #AMNESIC}, and in MinBFT the counter of its USIG is lost whenever it stops, so that it has to rejoin. */
        VOLATILE,
        /** It follows the protocol and remembers, but its service may diverge, or its links may stay broken. */
        UNRELIABLE;

        /** Whether it breaks the protocol. */
        public boolean lies() {
            return this == BYZANTINE || this == TWINS;
        }

        /** Whether it does nothing wrong on purpose, and forgets. */
        public boolean forgets() {
            return this == AMNESIC || this == VOLATILE;
        }
    }

    public FaultyReplica {
        // The other kinds expect only the types of messages that a correct replica sends.
        kinds = kinds.stream()
                .sorted(Comparator.comparing(kind -> kind == ByzantineKind.IMPROVISES))
                .toList();
    }

    /** This replica with one more kind of lie, if its nature is to lie. */
    FaultyReplica alsoLying(ByzantineKind kind) {
        List<ByzantineKind> more = new ArrayList<>(kinds);
        more.add(kind == ByzantineKind.LIES_ABOUT_NODES ? 0 : more.size(), kind); // Other lies would hide it.
        return nature == Nature.BYZANTINE && !kinds.contains(kind) ? new FaultyReplica(id, nature, more) : this;
    }

    @Override
    public String toString() {
        return id + " " + nature + (kinds.isEmpty() ? "" : " " + kinds);
    }
}
