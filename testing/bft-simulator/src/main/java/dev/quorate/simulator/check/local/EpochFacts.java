package dev.quorate.simulator.check.local;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.EnumMap;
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
    /** The statements of correct replicas, by type: a PREPARE and a COMMIT for one batch have the same hash code. */
    private final Map<MessageType, Set<Statement>> made = new EnumMap<>(MessageType.class);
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
    /** Some messages that correct replicas have accepted lately. */
    private final Object[] accepted = new Object[64];

    /** The last position of the epoch, once a correct replica has reached it. */
    Optional<SequenceNumber> end = Optional.empty();
    /** The highest position that a correct replica has given to its service. */
    SequenceNumber scheduled = SequenceNumber.ZERO;

    /** The statements of correct replicas that have the same type as this one. */
    Set<Statement> madeLike(Statement statement) {
        return made.computeIfAbsent(statement.message().type(), type -> new HashSet<>());
    }

    /** Whether a message may be new. All receivers of a broadcast usually get the same object, which needs one check only. */
    @SuppressWarnings("ReferenceEquality") // Comparing the contents would cost what this saves.
    boolean isNew(Verified<? extends Message> message) {
        int place = System.identityHashCode(message) & (accepted.length - 1);
        boolean isNew = accepted[place] != message;
        accepted[place] = message;
        return isNew;
    }
}
