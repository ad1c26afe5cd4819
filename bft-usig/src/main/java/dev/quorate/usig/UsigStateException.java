package dev.quorate.usig;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when a USIG cannot be opened or created in its current state. The message says what to do about it. */
public final class UsigStateException extends IOException {
    private static final long serialVersionUID = 1;

    /** The cause of the failure, for callers that can handle it. */
    public enum Reason {
        /** There is no USIG yet: {@link UsigProvider#init} creates one. */
        NOT_INITIALISED,
        /** There is a USIG already, which {@link UsigProvider#init} does not overwrite. */
        ALREADY_INITIALISED,
        /** Another process, or this one, has it open. */
        IN_USE,
        /** The device, or the process, that the USIG lives in does not answer. */
        UNREACHABLE,
        /** The state is damaged: the counter is lost, and a new generation is needed. */
        CORRUPT,
        /** The state is older than what the caller's log knows: a new generation is needed. */
        ROLLED_BACK,
        /** The counter was kept in the caller's log, and the log does not have it: a new generation is needed. */
        LOG_LOST,
        /** The state is intact but does not match the settings, or the keys beside it. */
        MISMATCH,
        /** Users other than the owner can read a secret. */
        EXPOSED
    }

    private final Reason reason;

    public UsigStateException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Creates the exception that {@link Usig#inspect} throws when a file or the directory of an open USIG has disappeared. */
    public static UsigStateException vanished(Path path) {
        return new UsigStateException(
                Reason.NOT_INITIALISED,
                path + " was deleted, replaced or unmounted while its USIG was open. Find out why."
                        + " Mount it again if you can. Otherwise move the replica's store away and start the replica: it rejoins with a new USIG");
    }

    public Reason reason() {
        return reason;
    }

    /**
     * Returns whether the only remedy is a new generation ({@link UsigProvider#renew}), which must be announced to the other
     * replicas.
     */
    public boolean needsNewEpoch() {
        return switch (reason) {
            case CORRUPT, ROLLED_BACK, LOG_LOST -> true;
            case NOT_INITIALISED, ALREADY_INITIALISED, IN_USE, UNREACHABLE, MISMATCH, EXPOSED -> false;
        };
    }
}
