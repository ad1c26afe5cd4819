package dev.quorate.core.smr.request;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.smr.policy.link.Throughput;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Lets slow transfers take turns. If too many share an uplink equally, all of them miss their deadlines. So a client whose own
 * measurements predict that asks for a <i>slot</i>. Other transfers never wait here, whatever faulty clients do.
 *
 * <p>A slot is free while those in use could finish within an eighth of {@code clientTimeoutMillis}, at their recent rate or the
 * {@linkplain Throughput#floorPerTick floor}. They are half done on average, so a transfer takes a quarter of that timeout. The first
 * {@value #FEW_SLOTS} slots need only meet their own deadlines. Clients take turns.
 * A transfer that lacks twice the time it should need is passed over, unless no slot is in use.
 */
final class UploadSlots {

    /** Fewer connections may not fill a lossy link. So many get slots of any size, if an equal share gets them there in time. */
    private static final int FEW_SLOTS = 6;

    private record Waiting(Upload upload, long deadlineTick, FetchAnswer fetch) {}

    private final BiConsumer<Upload, FetchAnswer> send;
    private final Throughput throughput;
    private final int tickMillis;
    private final long transferTicks;

    private final Map<Upload, Waiting> waiting = new LinkedHashMap<>();

    /** The slots in use, each with the tick at which it was granted. */
    private final Map<Upload, Long> inUse = new LinkedHashMap<>();

    private final Map<ClientId, Long> lastTurn = new TreeMap<>();
    private long tick;

    UploadSlots(Limits limits, BiConsumer<Upload, FetchAnswer> send) {
        this.send = send;
        this.throughput = new Throughput(limits, 2); // One copy crosses the uplink.
        this.tickMillis = limits.get(Limit.STATUS_INTERVAL);
        this.transferTicks = Math.max(2, limits.ticks(Limit.CLIENT_TIMEOUT) / 4);
    }

    void onFetch(Upload upload, FetchAnswer fetch) {
        if (upload.isAdmitted) {
            serve(upload, fetch);
        } else {
            waiting.merge(
                    upload,
                    new Waiting(upload, tick + fetch.millisLeft() / tickMillis, fetch),
                    (first, latest) -> new Waiting(upload, first.deadlineTick(), fetch));
        }
    }

    private void serve(Upload upload, FetchAnswer fetch) {
        throughput.add(fetch.length());
        send.accept(upload, fetch);
    }

    void remove(Upload upload) {
        waiting.remove(upload);
        inUse.remove(upload);
    }

    /** A status interval has passed. A transfer that overruns goes on, but frees its slot. */
    void onTick() {
        tick++;
        throughput.onTick();
        inUse.entrySet().removeIf(slot -> tick - slot.getValue() >= 2 * transferTicks);
        if (!waiting.isEmpty()) {
            grantSlots();
        }
    }

    private void grantSlots() {
        Map<ClientId, Long> usedBy = new TreeMap<>();
        long used = 0;
        for (Upload upload : inUse.keySet()) {
            used += charge(upload, usedBy);
        }
        List<Waiting> queue = new ArrayList<>(waiting.values());
        queue.sort(Comparator.comparingLong(
                next -> lastTurn.getOrDefault(next.upload().client(), 0L)));
        boolean isTurnOwed = false; // Otherwise clients with slots could keep topping them up.
        for (Waiting next : queue) {
            Upload upload = next.upload();
            boolean hasSlot = usedBy.containsKey(upload.client());
            if (fits(next, used, hasSlot ? inUse.size() : usedBy.size())
                    && !(hasSlot && isTurnOwed)
                    && usedBy.getOrDefault(upload.client(), 0L) < halfCapacity()) {
                used += charge(upload, usedBy);
                grant(next);
            } else if (!hasSlot && upload.missingBytes() <= capacity(ticksForWhole(next))) {
                isTurnOwed = true;
            }
        }
        if (inUse.isEmpty()) {
            grant(queue.get(0));
        }
    }

    /** @param slots those in use. Against a client that has none, each other client counts once */
    private boolean fits(Waiting next, long used, int slots) {
        long bytes = next.upload().missingBytes();
        if (slots < FEW_SLOTS && (FEW_SLOTS + 1) * bytes <= 2 * capacity(next.deadlineTick() - tick)) {
            return true;
        }
        return used < capacity(transferTicks) && 2 * used + bytes <= capacity(ticksForWhole(next));
    }

    /**
     * Returns the bytes that a slot counts for. No client counts for more than half of the capacity, and a slot fades within twice the usual
     * time, even if its client stalls. Freeing it sooner would admit ever more transfers to a congested link.
     */
    private long charge(Upload upload, Map<ClientId, Long> usedBy) {
        long age = tick - inUse.getOrDefault(upload, tick);
        long faded = upload.name.bytes() - upload.name.bytes() * age / (2 * transferTicks);
        long bytes = Math.min(
                Math.min(upload.missingBytes(), faded), halfCapacity() - usedBy.getOrDefault(upload.client(), 0L));
        usedBy.merge(upload.client(), bytes, Long::sum);
        return bytes;
    }

    private long halfCapacity() {
        return capacity(transferTicks) / 2;
    }

    /** How long the whole answer may take at a pace that gets its rest there in time. */
    private long ticksForWhole(Waiting next) {
        return (next.deadlineTick() - tick)
                * next.upload().name.bytes()
                / next.upload().missingBytes();
    }

    /** The missing bytes beside which a new transfer takes about so long. */
    private long capacity(long ticks) {
        return Math.max(throughput.floorPerTick(), throughput.bytesPerTick()) * Math.min(ticks, 4 * transferTicks) / 2;
    }

    private void grant(Waiting next) {
        Upload upload = next.upload();
        waiting.remove(upload);
        inUse.put(upload, tick);
        lastTurn.put(upload.client(), tick);
        upload.isAdmitted = true;
        serve(upload, next.fetch());
    }
}
