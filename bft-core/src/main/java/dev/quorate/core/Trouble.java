package dev.quorate.core;

import java.util.Optional;

/**
 * What keeps a replica from serving until somebody acts, in its own words.
 *
 * @param position where it began; 0 if it has no position
 * @param call the call that has caused it, if that is known
 * @param name of the declaration that differs; otherwise empty
 */
public record Trouble(Kind kind, SequenceNumber position, Optional<NamedCall> call, String name) {
    /** Ends each message about a bad call. */
    public static final String ADVICE = "See docs/operate/bad-calls.md";

    /** Later releases add constants. */
    public enum Kind {
        /** The service has been in one call for longer than the grace period. */
        HANG(1),
        /** More than <i>f</i> peers have other results or writes. */
        SPLIT(2),
        /** A checkpoint does not become stable, because more than <i>f</i> peers have other states. */
        STATES_DIFFER(3),
        /** More than <i>f</i> peers have other {@linkplain ReplicatedService#declarations declarations}. */
        DECLARATIONS_DIFFER(4),
        /** The replica has carried out a {@link Decision}, and waits until a quorum has. */
        AWAITS_QUORUM(5);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        /** Its number in messages, which never changes. */
        public int code() {
            return code;
        }

        /** Names the guide that says what to do. */
        public String advice() {
            return this == DECLARATIONS_DIFFER ? "See docs/operate/upgrading.md" : ADVICE;
        }
    }

    public Trouble {
        name = NamedCall.printable(name);
    }

    /** One that a call has caused. */
    public static Trouble in(Kind kind, NamedCall call) {
        return new Trouble(kind, call.position(), Optional.of(call), "");
    }

    /** A trouble with a position, but no call. */
    public static Trouble at(Kind kind, SequenceNumber position) {
        return new Trouble(kind, position, Optional.empty(), "");
    }

    /** A clause about the replica. */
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
