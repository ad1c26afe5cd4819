package dev.quorate.core.smr.execution;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.crypto.Bytes;

/**
 * Replicated state that a protocol adds to that of the service. It changes only when a replica's message is ordered, and is part
 * of every checkpoint. The default methods are those of a protocol that has none.
 */
public interface ProtocolState {
    ProtocolState NONE = new ProtocolState() {};

    /** Executes an ordered message other than a REJOIN. Must not throw for any message that passes validation. */
    default void execute(ReplicaMessage ordered) {}

    /** The first position from {@code at} on at which this state allows the epoch to end. */
    default SequenceNumber earliestEnd(SequenceNumber at) {
        return at;
    }

    /** Encodes the state, which is that of {@code checkpoint}, in the form that {@link Bookkeeping} describes. May be empty. */
    default Bytes snapshot(SequenceNumber checkpoint) {
        return Bytes.EMPTY;
    }

    /** Replaces the state by a {@link #snapshot}. An earlier epoch may have taken it, even with another protocol. */
    default void restore(SequenceNumber checkpoint, Bytes snapshot) {}
}
