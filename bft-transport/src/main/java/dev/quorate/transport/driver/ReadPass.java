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
    /** Limits on validation during one event-loop pass. The size bounds how long one frame can take: a proposal of 2 KiB holds up to about 20 signatures. */
    private record Budget(int frameBytes, long nanos) {}

    private static final Budget LIGHT_LOAD = new Budget(64 << 10, TimeUnit.MILLISECONDS.toNanos(5));
    private static final Budget HEAVY_LOAD = new Budget(2 << 10, TimeUnit.MILLISECONDS.toNanos(1));

    private final EventLoop eventLoop;
    private final ReplicaLoop loop;
    private final boolean mayBlock;
    private final Runnable end = this::end;

    private final CoreShare share = CoreShare.ofCurrentThread();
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
        Budget budget = loop.isLight() ? LIGHT_LOAD : HEAVY_LOAD;
        if (mayBlock || frame.length() > budget.frameBytes()) {
            return false;
        }
        if (hasBegun) {
            return System.nanoTime() - beganNanos < budget.nanos();
        }
        hasBegun = true;
        beganNanos = System.nanoTime();
        eventLoop.execute(end); // Tasks run after all channels have been read.
        return true;
    }

    private void end() {
        hasBegun = false;
        long now = System.nanoTime();
        loop.onLoad(share.hasBeenHeavy(now), now);
        loop.runRoundOrWake(eventLoop);
    }
}
