package dev.quorate.transport.channel;

import dev.quorate.crypto.Bytes;
import java.util.Optional;

/**
 * The first frame that a peer has sent in its present epoch: its greeting, if it has one. A replica that enters that
 * epoch later receives the frame again, so that it knows the peer's declarations before any vote. Confined to the
 * channel's event loop.
 */
final class FirstFrame {
    /** More than the largest greeting. */
    private static final int MAX_BYTES = 4 << 10;

    private long epoch;
    private boolean hasArrived;
    private Optional<Bytes> frame = Optional.empty();

    FirstFrame(long epoch) {
        this.epoch = epoch;
    }

    void onHello(long peersEpoch) {
        epoch = peersEpoch;
        hasArrived = false;
        frame = Optional.empty();
    }

    void onFrame(Bytes received) {
        if (!hasArrived && received.length() <= MAX_BYTES) {
            frame = Optional.of(received);
        }
        hasArrived = true;
    }

    Optional<Bytes> of(long ownEpoch) {
        return frame.filter(kept -> epoch == ownEpoch);
    }
}
