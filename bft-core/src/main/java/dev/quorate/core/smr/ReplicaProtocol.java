package dev.quorate.core.smr;

import dev.quorate.core.Trouble;
import dev.quorate.core.message.Prepare;
import java.util.List;
import java.util.Optional;

/**
 * A replica of one protocol, as a deterministic state machine: no threads, sockets, files, clocks or randomness. Not
 * thread-safe: one caller at a time.
 *
 * <p>The effects of one event have to be applied in their order. Whatever follows an {@link Effect.Persist} has to wait
 * until the record is written and, if it binds, as durable as the storage promises. The driver may share one sync among all waiting effects.
 */
public interface ReplicaProtocol {
    /** Handles one event, and returns what has to happen in consequence. */
    List<Effect> handle(Event event);

    /** Whether this PREPARE would change nothing, so that nobody has to verify it. Only its channel vouches for it. */
    default boolean isSurplus(Prepare claimed) {
        return false;
    }

    /** Where the replica stands now: for people and tests. */
    ProtocolStatus status();

    /** Whether the replica's votes count. */
    default Voting voting() {
        return Voting.NORMAL;
    }

    /** What it waits for that only people can bring about. On any thread. */
    default Optional<Trouble> trouble() {
        return Optional.empty();
    }

    /** Whether a restart would execute operations again whose results clients may have got. */
    default boolean hasResultsToReplay() {
        return false;
    }
}
