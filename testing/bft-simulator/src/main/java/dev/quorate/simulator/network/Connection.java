package dev.quorate.simulator.network;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Carries frames through the uplink of one {@link Site} and the downlink of another. It has at most a full slice's bytes waiting at each, so the
 * connections of a site take turns.
 */
final class Connection {
    /** The most that is sent and not yet read, so a slow receiver holds up the sender's queue and not its uplink. */
    private static final int WINDOW_BYTES = 256 << 10;

    private static final int LENGTH_BYTES = 4;

    private static final class Frame {
        private final Runnable deliver;
        private final long queuedAt;
        private int left;

        private Frame(int bytes, long queuedAt, Runnable deliver) {
            this.queuedAt = queuedAt;
            this.left = bytes;
            this.deliver = deliver;
        }
    }

    private record Slice(int bytes, List<Frame> ending) {}

    private final Site source;
    private final Site target;
    private final Deque<Frame> waiting = new ArrayDeque<>();
    private final Deque<Slice> arrived = new ArrayDeque<>();

    private long queuedBytes;
    private long unreadBytes;
    private boolean isSending;
    private int slicesInTurn;
    private long longestWaitNanos;
    private long measuredSince;

    Connection(Site source, Site target) {
        this.source = source;
        this.target = target;
    }

    long queuedBytes() {
        return queuedBytes;
    }

    /** Runs {@code deliver} when a frame of this length has passed both sites; at once if neither is limited. */
    void carry(int bytes, Runnable deliver) {
        if (!source.isLimited() && !target.isLimited() && queuedBytes + unreadBytes == 0) {
            deliver.run();
            return;
        }
        Frame frame = new Frame(LENGTH_BYTES + bytes, source.now(), deliver);
        waiting.add(frame);
        queuedBytes += frame.left;
        send();
    }

    /** The longest that a frame has spent here since {@link #forgetWaits}; 0 unless a site is limited. */
    long longestWaitNanos() {
        return source.isLimited() || target.isLimited()
                ? Math.max(longestWaitNanos, waiting.isEmpty() ? 0 : waitNanos(waiting.element()))
                : 0;
    }

    boolean hasQueuedSince(long nanos) {
        return !waiting.isEmpty() && waiting.element().queuedAt < nanos;
    }

    void forgetWaits() {
        longestWaitNanos = 0;
        measuredSince = source.now();
    }

    private long waitNanos(Frame frame) {
        return source.now() - Math.max(measuredSince, frame.queuedAt);
    }

    /** Drops the frames that have not left the sender. */
    void reset() {
        waiting.clear();
        queuedBytes = 0;
    }

    private void send() {
        if (isSending || queuedBytes == 0 || unreadBytes >= WINDOW_BYTES) {
            return;
        }
        Slice slice = cut((int) Math.min(queuedBytes, Math.min(source.sliceBytes(), target.sliceBytes())));
        queuedBytes -= slice.bytes();
        unreadBytes += slice.bytes();
        isSending = true;
        long due =
                source.now() + Math.max(source.connectionNanos(slice.bytes()), target.connectionNanos(slice.bytes()));
        source.send(
                slice.bytes(),
                () -> source.at(due, () -> {
                    isSending = false;
                    arrived.add(slice);
                    takeTurn();
                    send();
                }));
    }

    private Slice cut(int bytes) {
        List<Frame> ending = new ArrayList<>();
        for (int room = bytes; room > 0; ) {
            int part = Math.min(waiting.element().left, room);
            room -= part;
            waiting.element().left -= part;
            if (waiting.element().left == 0) {
                ending.add(waiting.remove());
            }
        }
        return new Slice(bytes, ending);
    }

    /** Short slices share a turn on a narrow downlink. Otherwise a connection's share would shrink with the size of its frames. */
    private void takeTurn() {
        if (slicesInTurn > 0) {
            return;
        }
        int room = target.isNarrow() ? target.sliceBytes() : 0;
        while (!arrived.isEmpty() && (slicesInTurn == 0 || arrived.element().bytes() <= room)) {
            room -= arrived.element().bytes();
            slicesInTurn++;
            read(arrived.remove());
        }
    }

    private void read(Slice slice) {
        target.receive(source, slice.bytes(), slice.ending().size(), () -> {
            slicesInTurn--;
            unreadBytes -= slice.bytes();
            slice.ending().forEach(frame -> {
                longestWaitNanos = Math.max(longestWaitNanos, waitNanos(frame));
                frame.deliver.run();
            });
            takeTurn();
            send();
        });
    }
}
