package dev.quorate.core.smr.view;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Request;
import java.util.List;

/**
 * Whether the primary uses up positions without a need. Checkpoints stand at fixed positions, so that is how it could force
 * snapshots, and then hide behind the {@linkplain ServiceLag time that they take}.
 *
 * <p>Each request gives it credit: for its position, for its part of {@code windowBytes}, and for the way to a checkpoint that it
 * needs. Half as much again makes up for the rare other reasons to head for a checkpoint, such as a replica that stops.
 */
final class PositionCredit {
    private static final double MARGIN = 1.5;

    private final int interval;
    private final double positionsPerByte;

    /** A view begins with this credit, and never has more, nor a greater debt. */
    private final double most;

    private double credit;

    PositionCredit(Limits limits) {
        interval = limits.get(Limit.CHECKPOINT_INTERVAL);
        positionsPerByte =
                2.0 * limits.get(Limit.WINDOW) / limits.get(Limit.WINDOW_BYTES); // A batch may count twice its length.
        most = 2.0 * limits.sectionPositions();
        credit = most;
    }

    /** A position has been given to the service, with these new requests. */
    void onScheduled(List<Request> requests) {
        double needed = 0;
        for (Request request : requests) {
            needed += request.needsCheckpoint() ? interval : 1 + request.weight() * positionsPerByte;
        }
        credit = Math.max(-most, Math.min(credit + MARGIN * needed - 1, most));
    }

    void onTimersFired() {
        credit = Math.min(credit + MARGIN, most);
    }

    void startOver() {
        credit = most;
    }

    boolean isOverdrawn() {
        return credit < 0;
    }
}
