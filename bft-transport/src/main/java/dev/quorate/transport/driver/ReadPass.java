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
    /** A larger frame may hold a hundred signatures. */
    private static final int LARGEST_FRAME_BYTES = 16 << 10;

    private static final long BUDGET_NANOS = TimeUnit.MICROSECONDS.toNanos(Long.getLong("x.budget", 1000));

    private final EventLoop eventLoop;
    private final ReplicaLoop loop;
    private final boolean validationMayBlock;
    private final Runnable end = this::end;

    private boolean hasBegun;
    private long beganNanos;

    /** @param validationMayBlock whether verifying a UI may wait for a device or another process */
    ReadPass(EventLoop eventLoop, ReplicaLoop loop, boolean validationMayBlock) {
        this.eventLoop = eventLoop;
        this.loop = loop;
        this.validationMayBlock = validationMayBlock;
    }

    /** Whether the event loop validates this frame itself. If so, it need not wake the replica thread for it. */
    boolean takes(Bytes frame) {
        if (validationMayBlock || frame.length() > LARGEST_FRAME_BYTES) {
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
