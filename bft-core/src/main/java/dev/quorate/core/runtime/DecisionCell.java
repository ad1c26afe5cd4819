package dev.quorate.core.runtime;

import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.Recovered;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The cell that binds a store to a {@link dev.quorate.core.Decision}. Its replica takes no further part in that epoch,
 * and vouches for no other decision.
 *
 * @param epoch the code of the epoch that the decision ends
 * @param end the position at which the epoch ends
 * @param root the root digest of the state at that position
 */
public record DecisionCell(long epoch, SequenceNumber end, Digest root) {
    private static final String NAME = "decision";

    static Optional<DecisionCell> in(Map<String, Bytes> cells) {
        return Optional.ofNullable(cells.get(NAME)).map(cell -> {
            ByteBuffer in = cell.unsafeBuffer();
            return new DecisionCell(
                    in.getLong(),
                    new SequenceNumber(in.getLong()),
                    Digest.of(cell.last(Digest.LENGTH).toArray()));
        });
    }

    /** Throws a {@link ConfigException} if the store is bound to another decision of the same epoch. */
    public void requireNoOther(Recovered contents, Path directory) {
        if (in(contents.cells())
                .filter(earlier -> earlier.epoch == epoch && !earlier.equals(this))
                .isPresent()) {
            throw new ConfigException(
                    directory
                            + " has carried out another decision, and can vouch for only one. Let a quorum carry out that one, or restore the cluster");
        }
    }

    /**
     * Binds the store to this decision. Its replica does not start until {@link Seeds#keep} has also stored the state.
     */
    public void writeTo(ReplicaStore store) throws StoreException {
        store.append(List.of(new LogEntry.Cell(
                NAME,
                Bytes.wrap(ByteBuffer.allocate(2 * Long.BYTES + Digest.LENGTH)
                        .putLong(epoch)
                        .putLong(end.value())
                        .put(root.toArray())
                        .array()))));
    }

    boolean isAmong(Map<SequenceNumber, StateImage> states) {
        return states.containsKey(end) && states.get(end).root(end).equals(root);
    }

    /**
     * Returns whether this decision binds the replica in the given epoch.
     *
     * @throws ConfigException if the decision's epoch ended differently, so that the store holds a state that the
     *     cluster never had
     */
    boolean bindsIn(Epoch now) {
        if (now.code() != epoch
                && (end.isAfter(now.begin()) || (end.equals(now.begin()) && !root.equals(now.state())))) {
            throw new ConfigException("this replica has carried out a decision for " + Epoch.nameOf(epoch)
                    + ", but the cluster has moved on to " + now
                    + " without it: move its store away so that it rejoins");
        }
        return now.code() == epoch;
    }
}
