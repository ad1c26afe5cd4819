package dev.quorate.transport.channel;

import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import java.util.Optional;

/** Decides which connections to accept. */
@FunctionalInterface
public interface Acceptor {
    /** Decides on a new connection. Called on its event loop, before anything is received over it. */
    Admission opened(Connection connection);

    /** The HANDOVER with which an epoch ended, if it is known. On any thread. */
    default Optional<Bytes> endOf(long epoch) {
        return Optional.empty();
    }

    /** The memory budget for a connection of {@code peer}. Called before {@link #opened}. */
    default MemoryBudget budgetFor(Peer peer) {
        return MemoryBudget.BOUNDLESS;
    }

    /** Whether there is room for one more connection, from any peer. Called before anything else, on any thread. */
    default boolean hasRoom() {
        return true;
    }
}
