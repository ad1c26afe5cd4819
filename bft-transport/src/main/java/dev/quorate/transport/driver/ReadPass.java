package dev.quorate.transport.driver;

import dev.quorate.crypto.Bytes;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * One pass of an event loop over its readable channels. Waking another thread costs as much as verifying a signature, so the event
 * loop validates the first frames of a pass itself, and has the protocol handle them at its end. The workers get the rest. For
 * one event loop.
 */
final class ReadPass {
    /** Bounds how long one frame can take: a proposal of this size holds up to about 20 signatures. */
    private static final int LARGEST_FRAME_BYTES = 2 << 10;

    private static final long BUDGET_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final EventLoop eventLoop;
    private final ReplicaLoop loop;
    private final boolean mayBlock;
    private final Runnable end = this::end;

    private boolean hasBegun;
    private long beganNanos;

    /** @param mayBlock whether validating or handling any message may block; then the event loop takes no frame */
    ReadPass(EventLoop eventLoop, ReplicaLoop loop, boolean mayBlock) {
        this.eventLoop = eventLoop;
        this.loop = loop;
        this.mayBlock = mayBlock;
    }

    /** Whether the event loop validates this frame itself. If so, it need not wake the replica thread for it. */
    boolean takes(Bytes frame) {
        if (mayBlock || frame.length() > LARGEST_FRAME_BYTES) {
            return false;
        }
        if (hasBegun) {
            return System.nanoTime() - beganNanos < BUDGET_NANOS;
        }
        hasBegun = true;
        beganNanos = System.nanoTime();
        eventLoop.execute(end); // Tasks run after all channels have been read.
        return true;
    }

    private void end() {
        hasBegun = false;
        loop.runRoundOrWake();
    }
}
