package dev.quorate.simulator.network;

import dev.quorate.simulator.kernel.Scheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The resources that all connections of one member share: an uplink, a downlink, and a processor for incoming frames. All are unlimited at first. */
final class Site {
    private static final int SEGMENT_BYTES = 1_448;
    private static final int HEADER_BYTES = 52;
    private static final int MAX_SLICE_BYTES = 16 << 10;

    private record Job(long nanos, Runnable then) {}

    private final Scheduler scheduler;
    private final boolean isReplica;
    private final Turns<Job> turns = new Turns<>();

    /** In bytes per millisecond. Faults may overlap, and then the narrowest counts. */
    private final List<Integer> widths = new ArrayList<>();

    /** The most that any one of its connections carries, in bytes per millisecond; 0 if there is no such limit. */
    private int connectionWidth;

    private long frameNanos;
    private long uplinkFreeAt;
    private long downlinkFreeAt;
    private long processorFreeAt;
    private boolean isBusy;

    Site(Scheduler scheduler, boolean isReplica) {
        this.isReplica = isReplica;
        this.scheduler = scheduler;
    }

    void narrow(int bytesPerMilli) {
        widths.add(bytesPerMilli);
    }

    void widen(int bytesPerMilli) {
        widths.remove(Integer.valueOf(bytesPerMilli));
    }

    void limitConnections(int bytesPerMilli) {
        connectionWidth = bytesPerMilli;
    }

    /** How long one of its connections needs for so many bytes, however idle the link is. */
    long connectionNanos(int bytes) {
        return connectionWidth == 0 ? 0 : bytes * 1_000_000L / connectionWidth;
    }

    void at(long nanos, Runnable then) {
        if (nanos > now()) {
            scheduler.at(nanos, then);
        } else {
            then.run();
        }
    }

    void setFrameNanos(long nanos) {
        frameNanos = nanos;
    }

    long now() {
        return scheduler.now();
    }

    boolean isNarrow() {
        return !widths.isEmpty();
    }

    boolean isLimited() {
        return isNarrow() || frameNanos > 0;
    }

    /** When the work that it has begun is done. */
    long freeAtNanos() {
        return Math.max(processorFreeAt, Math.max(uplinkFreeAt, downlinkFreeAt));
    }

    /** How much a connection may send in one turn: about two milliseconds' worth. */
    int sliceBytes() {
        return isNarrow()
                ? Math.min(MAX_SLICE_BYTES, Math.max(SEGMENT_BYTES, 2 * Collections.min(widths)))
                : MAX_SLICE_BYTES;
    }

    void send(int bytes, Runnable then) {
        uplinkFreeAt = occupy(uplinkFreeAt, nanosOnWire(bytes), then);
    }

    void receive(Site source, int bytes, int frames, Runnable then) {
        long work = frameNanos * frames + frameNanos * bytes / MAX_SLICE_BYTES;
        downlinkFreeAt = occupy(downlinkFreeAt, nanosOnWire(bytes), () -> {
            processorFreeAt = Math.max(processorFreeAt, now()) + work;
            turns.add(new Job(work, then), source.isReplica);
            if (!isBusy) {
                workOn();
            }
        });
    }

    private void workOn() {
        Optional<Job> next = turns.next();
        isBusy = next.isPresent();
        next.ifPresent(job -> scheduler.after(job.nanos(), () -> {
            job.then().run();
            workOn();
        }));
    }

    private long occupy(long freeAt, long nanos, Runnable then) {
        long end = Math.max(freeAt, scheduler.now()) + nanos;
        scheduler.at(end, then);
        return end;
    }

    private long nanosOnWire(long bytes) {
        long segments = Math.ceilDiv(bytes, SEGMENT_BYTES);
        return isNarrow() ? (bytes + segments * HEADER_BYTES) * 1_000_000 / Collections.min(widths) : 0;
    }
}
