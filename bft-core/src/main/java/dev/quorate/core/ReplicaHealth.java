package dev.quorate.core;

import java.util.Locale;

/**
 * A replica's health state, as used by the probes, commands, dashboard and alerts.
 *
 * <p>A replica assesses itself from its own progress and from what its peers report: see {@link ReplicaStatus#health}. An
 * observer checks that against the other replicas' answers: see {@link ClusterHealth}. A delay counts once it exceeds the
 * <em>grace period</em>, which is five {@linkplain Limit#IDLE_STATUS_INTERVAL idle status intervals}, and at least five seconds.
 */
public enum ReplicaHealth {
    /**
     * The replica votes, hears a quorum in its epoch, has reached the position reported by <i>f</i>+1 peers, and has no stalled
     * requests.
     */
    READY(1, "it votes, and has caught up"),
    /** The replica has just started, and has not heard a quorum yet. */
    STARTING(2, "it has just started"),
    /** Too few voting peers of its epoch were heard within the grace period. */
    NO_QUORUM(3, "it hears too few voting replicas"),
    /** The replica has lost its store, and only listens until the next epoch. */
    REJOINING(4, "it has lost its store, and does not vote yet"),
    /** The replica is replacing a damaged or diverged state, or lacks a message that its USIG has certified. */
    REPAIRING(5, "it repairs its state"),
    /**
     * The replica has not yet reached the position reported by <i>f</i>+1 peers, or has lagged behind them for more than the
     * grace period.
     */
    CATCHING_UP(6, "it is behind its peers"),
    /** Requests have waited for the grace period, and nothing was executed. */
    STALLED(7, "requests wait, and nothing is executed"),
    /** The replica's thread, its service or its USIG has been stuck in one step for the grace period. */
    BLOCKED(8, "its disk or its service does not respond"),
    /** The replica has been blocked for twelve grace periods, and the cause is on its own machine. A restart may help. */
    HUNG(9, "its disk or its service has not responded for too long"),
    /** The replica was closed or removed, or has stopped after a failure. */
    STOPPED(10, "it has stopped, and its log says why"),
    /** The replica did not answer. Only observers report this state. */
    NO_ANSWER(11, "it does not answer"),
    /** The replica claims to be ready, but <i>f</i>+1 ready peers do not see it keep up. Only observers report this state. */
    DISPUTED(12, "it says that it is ready, but its peers do not see it keep up"),
    /** The replica is not ready, for a reason that only a later release knows. */
    UNKNOWN(13, "it is not ready, for a reason that only a later release knows"),
    /**
     * The replica's clock differs from those of its peers by more than {@link Limit#MAX_CLOCK_SKEW}, so it refuses their
     * proposals.
     */
    WRONG_CLOCK(14, "its clock differs too much from those of its peers"),
    /** The replica keeps refusing proposals that the others commit, or its votes wait for its USIG's write budget. */
    ABSTAINING(15, "it does not vote, because of its clock, its service or its USIG"),
    /** The signer of the replica's external key has failed or missed its deadline. The replica resumes when the signer does. */
    NO_SIGNER(16, "its external key cannot sign, and its log says why");

    private final int code;
    private final String description;

    ReplicaHealth(int code, String description) {
        this.code = code;
        this.description = description;
    }

    /** Returns the constant with this {@link #code}, or {@link #UNKNOWN}. */
    public static ReplicaHealth ofCode(long code) {
        for (ReplicaHealth health : values()) {
            if (health.code == code) {
                return health;
            }
        }
        return UNKNOWN;
    }

    /** Returns the wire code, which never changes. */
    public int code() {
        return code;
    }

    /** Returns the name used in tables and metrics, such as {@code catching-up}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns a human-readable description, phrased as a clause about the replica. */
    public String description() {
        return description;
    }

    public boolean isReady() {
        return this == READY;
    }

    /** Returns whether the replica executes and answers calls, as it does even while abstaining. */
    public boolean isServing() {
        return this == READY || this == ABSTAINING;
    }

    /** Returns whether only a restart can help. Never true just because other replicas have failed. */
    public boolean needsRestart() {
        return this == HUNG || this == STOPPED;
    }
}
