package dev.quorate.core.message;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import java.util.List;
import java.util.stream.Stream;

/**
 * CROSS-CHECK: checksums of the declarations and execution of a replica's service. The drivers
 * exchange it to find mistakes. No protocol sees it, and a lie in it costs only the Byzantine replica's votes.
 *
 * @param declarations for each declaration, the checksum of its name and then that of its text
 * @param first the position of the first of {@code batches}
 * @param batches one checksum for each position
 * @param differing the first position at which the sender has seen the receiver differ; 0 if there is none
 * @param calls one checksum for each of the first calls at that position
 * @param writes one checksum for each of the first writes at that position
 * @param unheard the ids of the peers that the sender does not work with, and its own if it cannot
 *     vote
 * @param clock the sender's wall clock
 */
public record CrossCheck(
        ReplicaId replica,
        List<Integer> declarations,
        SequenceNumber first,
        List<Integer> batches,
        SequenceNumber differing,
        List<Integer> calls,
        List<Integer> writes,
        List<Integer> unheard,
        Clock clock)
        implements ReplicaMessage {
    /** The maximum length of each list of checksums. */
    public static final int MAX_NUMBERS = 1024;

    /** This many declarations fit into the smallest frame, so no other message overtakes them. */
    public static final int MAX_DECLARATIONS = 256;

    /**
     * The text of a declaration that names a member of a set, such as a service's collections. New code may add members or remove some. If it
     * does both, it may have renamed one, so its declarations differ.
     */
    public static final String MEMBER = "quorate: a member of the set";

    /** The size bound: four lists of numbers of up to five bytes each, plus one byte per replica. */
    public static final int MAX_BYTES = 4 * 5 * MAX_NUMBERS + ClusterConfig.MAX_REPLICAS;

    /**
     * The sender's wall clock.
     *
     * @param millis since 1970; 0 if the sender does not report its time
     * @param behindMillis the sender's lower bound on how far its clock is behind the receiver's
     */
    public record Clock(long millis, long behindMillis) {
        public static final Clock NONE = new Clock(0, 0);

        public Clock {
            if (millis < 0 || behindMillis < 0) {
                throw new IllegalArgumentException("a negative time");
            }
        }
    }

    public CrossCheck {
        if (declarations.size() % 2 != 0
                || unheard.size() > ClusterConfig.MAX_REPLICAS
                || Stream.of(declarations, batches, calls, writes).anyMatch(list -> list.size() > MAX_NUMBERS)) {
            throw new IllegalArgumentException("too many checksums, or a name without a text");
        }
        declarations = List.copyOf(declarations);
        batches = List.copyOf(batches);
        calls = List.copyOf(calls);
        writes = List.copyOf(writes);
        unheard = List.copyOf(unheard);
    }

    @Override
    public MessageType type() {
        return MessageType.CROSS_CHECK;
    }
}
