package dev.quorate.simulator;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** An ability of the replicas that liveness checks may assume. A missing capability waives only progress, never safety. */
public enum Capability {
    /** A faulty primary is replaced. Without this, liveness is required only while the first primary is correct. */
    VIEW_CHANGE,
    /** A replica that has fallen behind the stable checkpoint catches up. Without this, the run no longer relies on it. */
    STATE_TRANSFER,
    /** A restarted replica resumes from its disk. Without this, it loses its store and counts as faulty. */
    RECOVERY;

    private static final Set<Capability> PRESENT = Collections.unmodifiableSet(EnumSet.allOf(Capability.class));

    /** Returns the capabilities of the production replicas. */
    public static Set<Capability> present() {
        return PRESENT;
    }
}
