package dev.quorate.core.map;

import dev.quorate.core.storage.StoreException;

/**
 * What is known to be wrong with a replica's map. A service can catch an exception and go on, so the first fault is also noted
 * here, where the replica looks after each call. Thread-safe.
 */
final class Health {
    /** Why the map must not be used until a state is installed; null if it may be. */
    private volatile String lost;

    /** A failure of the engine that is not damage; null if there was none. It stops the replica. */
    private volatile StoreException failure;

    /** An exception that the engine does not declare; null if there was none. It stops the replica, too. */
    private volatile RuntimeException unexpected;

    /** Whether the engine has to be set aside before anything more is stored in it. */
    private boolean isCorrupt;

    private long damages;

    /** Throws if the map must not be used. */
    void check() throws StoreException {
        checkEngine();
        String reason = lost;
        if (reason != null) {
            throw new MapDamagedException(reason);
        }
    }

    void checkEngine() throws StoreException {
        if (failure != null) {
            throw failure;
        } else if (unexpected != null) {
            throw unexpected;
        }
    }

    boolean isUsable() {
        return lost == null && failure == null && unexpected == null;
    }

    /** The engine has failed, or has returned something wrong. */
    synchronized void note(StoreException fault) {
        if (fault.reason() != StoreException.Reason.DAMAGED) {
            failure = failure == null ? fault : failure;
        } else if (!isCorrupt) {
            isCorrupt = true;
            lose(fault.getMessage());
        }
    }

    /** The engine has thrown what it does not declare. In the middle of a call, that must not pass for the service's exception. */
    synchronized RuntimeException noteUnexpected(Throwable thrown) {
        RuntimeException fault =
                thrown instanceof RuntimeException e ? e : new IllegalStateException("the map's engine failed", thrown);
        if (unexpected == null && !(fault instanceof MapDamagedException)) {
            unexpected = fault;
        }
        return fault;
    }

    /** {@link #note} for the service's own tree. Once the map is lost, that tree's nodes may be missing for good reason. */
    synchronized void noteUnlessLost(StoreException fault) {
        if (lost == null) {
            note(fault);
        }
    }

    /** The engine is sound, but lacks the map that the replica needs. */
    synchronized void lose(String reason) {
        if (lost == null) {
            lost = reason;
            damages++;
        }
    }

    synchronized boolean isCorrupt() {
        return isCorrupt;
    }

    synchronized void onSetAside() {
        isCorrupt = false;
    }

    synchronized void onInstalled() {
        lost = isCorrupt ? lost : null;
    }

    /** How often the map was lost. */
    synchronized long damages() {
        return damages;
    }
}
