package dev.quorate.simulator.fault;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A change of the running cluster's configuration that is part of a run.
 *
 * @param atNanos when an operator asks for it; later if the one before is not in effect by then
 * @param kinds what changes, all at once
 * @param value which replicas and clients it is about, and what the limits follow from
 * @param rarerLimits whether a change of the limits also raises or lowers sizes and periods
 */
public record PlannedChange(long atNanos, List<Kind> kinds, int value, boolean rarerLimits) {
    /** What changes. They are made in this order, so that a replica that leaves is still there for the others. */
    public enum Kind {
        /** From PBFT to MinBFT, or back. */
        PROTOCOL,
        /** Some replicas get other keys. */
        REPLICA_KEYS,
        /** A client gets another key. */
        CLIENT_KEY,
        /** A replica gets another address. */
        ADDRESS,
        /** Other administrators, of whom so many have to sign. */
        ADMINISTRATORS,
        /** Checkpoints, the window, the pipeline, and what is kept for clients. */
        LIMITS,
        /** Another client is admitted. */
        ADD_CLIENT,
        /** A client is refused from now on. */
        REVOKE_CLIENT,
        /** A spare replica joins. */
        ADD,
        /** A spare replica takes the place of another one. */
        REPLACE,
        /** A replica leaves, and those behind it get other ids. */
        REMOVE,
        /** The level goes up, or the version of the service if the level is the newest. */
        VERSION
    }

    public PlannedChange {
        kinds = kinds.stream().sorted().toList();
    }

    /** A change that leaves sizes and periods alone. */
    public PlannedChange(long atNanos, List<Kind> kinds, int value) {
        this(atNanos, kinds, value, false);
    }

    /** A copy of this change, with one more part. */
    PlannedChange with(Kind kind) {
        return new PlannedChange(
                atNanos, Stream.concat(kinds.stream(), Stream.of(kind)).toList(), value, rarerLimits);
    }

    /** Whether this is part of it. */
    public boolean has(Kind kind) {
        return kinds.contains(kind);
    }

    /** How many more replicas take part from then on. */
    public int spares() {
        return (has(Kind.ADD) ? 1 : 0) + (has(Kind.REPLACE) ? 1 : 0);
    }

    /** How many more clients there are from then on. */
    public int newClients() {
        return has(Kind.ADD_CLIENT) ? 1 : 0;
    }

    @Override
    public String toString() {
        String all = kinds.stream().map(Kind::toString).collect(Collectors.joining("+"))
                + (rarerLimits && has(Kind.LIMITS) ? " (also rarer limits)" : "");
        return String.format(Locale.ROOT, "change %s %d at %.3f s", all, value, atNanos / 1e9);
    }
}
