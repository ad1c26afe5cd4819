package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.legacy.EarlierUsigs;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.Recovered;
import dev.quorate.core.storage.StoredSnapshot;
import dev.quorate.core.wire.Drafts;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/** The protocol's view of a stopped replica's store. The contents are not verified. */
public final class StoredReplica {
    private final Recovered contents;
    private final Membership membership;

    /**
     * Creates a view of a store's contents.
     *
     * @param given the replica's cluster.yaml. The store may be in a later epoch
     */
    public StoredReplica(Recovered contents, ClusterConfig given, ReplicaId id) {
        this.contents = contents;
        this.membership = EpochCells.read(contents.cells(), new EarlierUsigs(contents.cells()).applyTo(given), id);
    }

    /** Returns the configuration with which the replica would start. */
    public ClusterConfig config() {
        return membership.config();
    }

    /** Returns the frames of the HANDOVERs that lead to {@code epoch}, the oldest first. */
    public List<Bytes> handoversTo(Epoch epoch) {
        return membership.handovers().leadingTo(epoch).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the frames in the log, of any epoch. */
    public List<Bytes> frames() {
        return contents.records().stream()
                .map(LogEntry.Logged::bytes)
                .filter(record -> !Drafts.isDraft(record))
                .toList();
    }

    /** Reads all undamaged states onto the heap. */
    public NavigableMap<SequenceNumber, StateImage> states() {
        return StoredImages.read(contents.snapshots());
    }

    /**
     * Reads the state at {@code at} onto the heap. Returns empty if it is missing, is damaged or has a different root.
     */
    public Optional<StateImage> state(SequenceNumber at, Digest root) {
        List<StoredSnapshot> there = contents.snapshots().stream()
                .filter(snapshot -> snapshot.sequenceNumber().equals(at))
                .toList();
        return Optional.ofNullable(StoredImages.read(there).get(at))
                .filter(image -> image.root(at).equals(root));
    }
}
