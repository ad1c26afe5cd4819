package dev.quorate.core.smr.execution;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Window;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;

/**
 * Executes the requests with which clients ask for a checkpoint, to get a proof there. The result is the first checkpoint that
 * covers all earlier operations. It is the same at every replica, so a client gets a position that no liar can lower.
 *
 * <p>None of this is part of a state. It depends only on the batches since the last checkpoint, and every replica that executes
 * a request has executed those.
 */
public final class CheckpointRequests {
    private final Window window;
    private final SequenceNumber epochBegin;

    /** The last batch with an operation for the service, since a state was installed. */
    private SequenceNumber lastOperation = SequenceNumber.ZERO;

    private SequenceNumber wanted = SequenceNumber.ZERO;

    CheckpointRequests(Window window, SequenceNumber epochBegin) {
        this.window = window;
        this.epochBegin = epochBegin;
    }

    void onOperation(SequenceNumber at) {
        lastOperation = at;
    }

    void onInstalled() {
        lastOperation = SequenceNumber.ZERO;
    }

    /** Executes a request in the batch at {@code at}. The result is a sequence number (8 bytes). */
    Result execute(SequenceNumber at) {
        SequenceNumber before = window.checkpointBelow(at);
        SequenceNumber last = before.isAfter(epochBegin) ? before : epochBegin;
        wanted = lastOperation.isAfter(last) ? window.checkpointAtOrAbove(at) : last;
        return Result.ok(Bytes.wrap(
                ByteBuffer.allocate(Long.BYTES).putLong(wanted.value()).array()));
    }

    /** The checkpoint that a client was promised last. */
    public SequenceNumber wanted() {
        return wanted;
    }
}
