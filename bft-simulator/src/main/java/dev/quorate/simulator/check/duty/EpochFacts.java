package dev.quorate.simulator.check.duty;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.crypto.Digest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The part of the {@link Facts} that belongs to one epoch. */
final class EpochFacts {
    /** The statements of correct replicas. */
    final Set<Statement> made = new HashSet<>();
    /** For each position, what a correct replica has committed there in the lowest view. */
    final NavigableMap<SequenceNumber, Ballot> committed = new TreeMap<>();
    /** The beginnings that correct replicas have accepted. A faulty primary of PBFT can give a view several. */
    final NavigableMap<View, List<Beginning>> beginnings = new TreeMap<>();
    /** PBFT: the batch that has prepared, by view and position. */
    final Map<View, Map<SequenceNumber, Digest>> prepared = new HashMap<>();
    /** MinBFT: the stream of each replica, by id. */
    final Map<ReplicaId, CertifiedStream> streams = new HashMap<>();
    /** MinBFT: the beginning of each view for which a correct replica has a BEGIN. */
    final Map<View, Beginning> begun = new HashMap<>();
    /** The next configuration that correct replicas have named at each checkpoint, if any. */
    final Map<SequenceNumber, Optional<Digest>> next = new HashMap<>();

    /** The last position of the epoch, once a correct replica has reached it. */
    Optional<SequenceNumber> end = Optional.empty();
    /** The highest position that a correct replica has given to its service. */
    SequenceNumber scheduled = SequenceNumber.ZERO;
}
