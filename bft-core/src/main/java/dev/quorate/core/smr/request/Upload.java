package dev.quorate.core.smr.request;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.core.smr.policy.link.CongestionWindow;
import dev.quorate.crypto.Bytes;

/** A large answer that a replica holds until its client has fetched it. */
final class Upload {
    /** Lost parts may be fetched again, but small messages must not draw copies without end. */
    private static final int MAX_COPIES = 2;

    final HeldAnswer name;
    final long serial;
    private final Bytes frame;
    private long sentBytes;

    /** Status intervals since the client last asked for a part, or was sent one. */
    long idleTicks;

    /** Whether it has been given one of the {@link UploadSlots}. It never waits again. */
    boolean isAdmitted;

    Upload(HeldAnswer name, Bytes frame, long serial) {
        this.name = name;
        this.frame = frame;
        this.serial = serial;
    }

    ClientId client() {
        return name.call().client();
    }

    /** What the client still lacks, if it has the smallest window in flight. */
    long missingBytes() {
        return Math.max(1, frame.length() - Math.max(0, sentBytes - CongestionWindow.MIN_BYTES));
    }

    boolean isExhausted() {
        return sentBytes >= (long) MAX_COPIES * frame.length();
    }

    Bytes read(int offset, int length) {
        sentBytes += length;
        idleTicks = 0;
        return frame.first(offset + length).last(length);
    }
}
