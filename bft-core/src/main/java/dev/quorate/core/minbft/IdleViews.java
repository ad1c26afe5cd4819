package dev.quorate.core.minbft;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Window;

/**
 * Has the primary fill the positions up to the next checkpoint if views keep changing without one. Each view proposes again
 * what lies above the stable checkpoint, and the streams keep every copy. So on an idle cluster, a faulty client and a faulty
 * replica that {@linkplain WaitingClients force view changes} could fill the memory.
 */
final class IdleViews {
    /** The primary acts if it has entered so many views with the same stable checkpoint. */
    private static final int MOST_VIEWS = 3;

    private final Window window;
    /** The stable checkpoint when the last view was entered. */
    private SequenceNumber stable = SequenceNumber.ZERO;

    private long views;

    IdleViews(Window window) {
        this.window = window;
    }

    void onEntered() {
        views = window.low().equals(stable) ? views + 1 : 1;
        stable = window.low();
    }

    /** Whether the primary has to propose something after {@code last}. */
    boolean needsMoreThan(SequenceNumber last) {
        return views >= MOST_VIEWS && window.checkpointAtOrAbove(stable.next()).isAfter(last);
    }
}
