package dev.quorate.core.smr.query;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Obstacle;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.execution.ReplayCheck;
import dev.quorate.core.smr.request.Uploads;
import dev.quorate.core.smr.state.SessionTable;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The replica's rules for local reads (docs/internals/sessions.md, "Local reads"). Its state may be old, but must include the
 * client's writes, and must not be older than one that it has served before the read, even before a crash. The driver checks who is allowed.
 */
public final class LocalAnswers {
    private final ReplicaId self;
    private final Execution execution;
    private final SessionTable sessions;
    private final ReplayCheck replay;
    private final Uploads uploads;
    private final Supplier<Mode> mode;

    public LocalAnswers(
            ReplicaId self,
            Execution execution,
            SessionTable sessions,
            ReplayCheck replay,
            Uploads uploads,
            Supplier<Mode> mode) {
        this.self = self;
        this.execution = execution;
        this.sessions = sessions;
        this.replay = replay;
        this.uploads = uploads;
        this.mode = mode;
    }

    /**
     * Returns whether the service may be given a read now, and otherwise tells the client why not. The read will see
     * all scheduled batches.
     *
     * @param after the number of the session's request that the read must see
     */
    boolean admits(RequestId read, long after) {
        Optional<Obstacle> obstacle = obstacleOfState().or(() -> obstacleAtScheduled(read, after));
        obstacle.ifPresent(found -> refuse(read, found));
        return obstacle.isEmpty();
    }

    private Optional<Obstacle> obstacleAtScheduled(RequestId read, long after) {
        if (!execution.hasScheduledStable() || execution.isInstalling()) {
            return Optional.of(Obstacle.LAGGING);
        } else if (replay.hasBeenBeyond(execution.scheduled())) {
            return Optional.of(Obstacle.REPLAYING);
        }
        // An evicted session has no requests to come.
        boolean lags = sessions.scheduled(read) < after && !sessions.isEvicted(read);
        return lags ? Optional.of(Obstacle.LAGGING) : Optional.empty();
    }

    /** An epoch's last state is not served, because no record would recall its migration after a crash. */
    private Optional<Obstacle> obstacleOfState() {
        if (mode.get() == Mode.REJOINING || mode.get() == Mode.DIVERGED) {
            return Optional.of(Obstacle.REPAIRING);
        }
        return execution.hasEnded() ? Optional.of(Obstacle.BETWEEN_EPOCHS) : Optional.empty();
    }

    /**
     * The service has read. The replica may have fallen behind meanwhile, but the read itself may be the cause, so that does not count.
     * No other replica answers, so the result is always whole.
     */
    void onDone(Event.ReadDone done) {
        Optional<Obstacle> obstacle = done.isPostponed() ? Optional.of(Obstacle.BUSY) : obstacleOfState();
        if (obstacle.isPresent()) {
            refuse(done.read(), obstacle.get());
        } else {
            replay.syncResults();
            uploads.send(done.read(), new ReadReply(self, done.read(), done.stamp(), Answer.whole(done.result())));
        }
    }

    void refuse(RequestId read, Obstacle obstacle) {
        uploads.send(read, ReadReply.refusing(self, read, obstacle));
    }
}
