package dev.quorate.core;

import java.util.Optional;

/**
 * A problem, reported by a replica itself, that keeps it from serving until an operator intervenes.
 *
 * @param position where it began; 0 if it has no position
 * @param call the call that has caused it, if that is known
 * @param name the name of the declaration that differs; otherwise empty
 */
public record Trouble(Kind kind, SequenceNumber position, Optional<NamedCall> call, String name) {
    /** The advice appended to every message about a poison request. */
    public static final String ADVICE = "See docs/operate/bad-calls.md";

    /** The kind of problem. Later releases may add constants. */
    public enum Kind {
        /** The service has been stuck in one call for longer than the grace period. */
        HANG(1),
        /** Divergence without a quorum: more than <i>f</i> peers have different results or writes. */
        SPLIT(2),
        /** A checkpoint does not become stable, because more than <i>f</i> peers have different states. */
        STATES_DIFFER(3),
        /** More than <i>f</i> peers have different {@linkplain ReplicatedService#declarations declarations}. */
        DECLARATIONS_DIFFER(4),
        /** The replica has applied a {@link Decision}, and is waiting for a quorum to do the same. */
        AWAITS_QUORUM(5);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        /** Returns the wire code, which never changes. */
        public int code() {
            return code;
        }

        /** Returns a reference to the guide that explains what to do. */
        public String advice() {
            return this == DECLARATIONS_DIFFER ? "See docs/operate/upgrading.md" : ADVICE;
        }
    }

    public Trouble {
        name = NamedCall.printable(name);
    }

    /** Creates a problem caused by the given call. */
    public static Trouble in(Kind kind, NamedCall call) {
        return new Trouble(kind, call.position(), Optional.of(call), "");
    }

    /** Creates a problem with a position but no known call. */
    public static Trouble at(Kind kind, SequenceNumber position) {
        return new Trouble(kind, position, Optional.empty(), "");
    }

    /** Returns a human-readable description, phrased as a clause about the replica. */
    @Override
    public String toString() {
        String where = call.map(NamedCall::toString).orElse("the batch at position " + position.value());
        return switch (kind) {
            case HANG -> "its service hangs in " + where;
            case SPLIT -> "its results or writes differ from those of its peers, first in " + where;
            case STATES_DIFFER ->
                "its state differs from that of its peers at the checkpoint at position " + position.value();
            case DECLARATIONS_DIFFER ->
                "it does not work with peers whose service has other settings or types: " + name;
            case AWAITS_QUORUM ->
                "it has carried out the administrators' decision, and waits until a quorum of replicas has";
        };
    }
}
