package dev.quorate.core;

import java.util.Locale;

/**
 * Whether a replica does its part, and if not, why. The probes, the commands, the page and the alerts all use this definition.
 *
 * <p>A replica judges itself, from its own progress and from what its peers report: see {@link ReplicaStatus#health}. An observer
 * checks that against the other replicas' answers: see {@link ClusterHealth}. A delay counts once it exceeds the <em>grace
 * period</em>, which is five {@linkplain Limit#IDLE_STATUS_INTERVAL idle status intervals}, and at least five seconds.
 */
public enum ReplicaHealth {
    /** It votes, hears a quorum in its epoch, has reached what <i>f</i>+1 peers reported, and no request waits in vain. */
    READY(1, "it votes, and has caught up"),
    /** It has just started, and has not heard a quorum yet. */
    STARTING(2, "it has just started"),
    /** Too few voting peers of its epoch were heard within the grace period. */
    NO_QUORUM(3, "it hears too few voting replicas"),
    /** It has lost its store, and only listens until the next epoch. */
    REJOINING(4, "it has lost its store, and does not vote yet"),
    /** The replica is replacing a damaged or diverged state, or lacks a message that its USIG has certified. */
    REPAIRING(5, "it repairs its state"),
    /** It has not yet reached what <i>f</i>+1 peers reported, or has lagged behind them for more than the grace period. */
    CATCHING_UP(6, "it is behind its peers"),
    /** Requests have waited for the grace period, and nothing was executed. */
    STALLED(7, "requests wait, and nothing is executed"),
    /** The replica's thread, its service or its USIG has been in one step for the grace period. */
    BLOCKED(8, "its disk or its service does not respond"),
    /** It has been blocked for twelve grace periods, and the cause is on its own machine. A restart may help. */
    HUNG(9, "its disk or its service has not responded for too long"),
    /** It was closed or removed, or has stopped after a failure. */
    STOPPED(10, "it has stopped, and its log says why"),
    /** Only an observer finds this: the replica did not answer. */
    NO_ANSWER(11, "it does not answer"),
    /** Only an observer finds this: the replica says that it is ready, but <i>f</i>+1 ready peers do not see it keep up. */
    DISPUTED(12, "it says that it is ready, but its peers do not see it keep up"),
    /** It is not ready, for a reason that only a later release knows. */
    UNKNOWN(13, "it is not ready, for a reason that only a later release knows"),
    /** Its clock differs from those of its peers by more than {@link Limit#MAX_CLOCK_SKEW}, so it refuses their proposals. */
    WRONG_CLOCK(14, "its clock differs too much from those of its peers"),
    /** It keeps refusing proposals that the others commit, or its votes wait for the budget of its USIG. */
    ABSTAINING(15, "it does not vote, because of its clock, its service or its USIG");

    private final int code;
    private final String description;

    ReplicaHealth(int code, String description) {
        this.code = code;
        this.description = description;
    }

    /** The constant with this {@link #code}, or {@link #UNKNOWN}. */
    public static ReplicaHealth ofCode(long code) {
        for (ReplicaHealth health : values()) {
            if (health.code == code) {
                return health;
            }
        }
        return UNKNOWN;
    }

    /** Its number in messages, which never changes. */
    public int code() {
        return code;
    }

    /** Its name in tables and metrics, such as {@code catching-up}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** What it means, as a clause about the replica. */
    public String description() {
        return description;
    }

    public boolean isReady() {
        return this == READY;
    }

    /** Whether it executes and answers calls. One that abstains still does. */
    public boolean isServing() {
        return this == READY || this == ABSTAINING;
    }

    /** Whether only a restart can help. Never true just because other replicas have failed. */
    public boolean needsRestart() {
        return this == HUNG || this == STOPPED;
    }
}
