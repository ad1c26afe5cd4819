package dev.quorate.core.client.link;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.Credit;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.policy.link.CongestionWindow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Fetches the answers that one replica has offered to a session, the earliest deadline first. A {@link CongestionWindow} bounds the parts
 * in flight, so small answers never queue for long behind them. All times are in nanoseconds.
 *
 * <p>Bound: {@value #MAX_BEGUN_BYTES} bytes of unfinished answers, plus one answer.
 */
final class DownloadLink {
    private static final int MAX_BEGUN_BYTES = 8 << 20;

    /** Half of what a replica's channel queues for a client. */
    private static final int MAX_WINDOW_BYTES = 2 << 20;

    private static final int PARTS_IN_A_WINDOW = 4;

    /** The weight of earlier parts in the measured rate. */
    private static final double DECAY = 0.8;

    /** A transfer is at risk if it needs more than this share of the time that its call has left. */
    private static final double SAFE_SHARE = 0.75;

    /** A transfer is quick if it needs at most this share of the client's timeout. */
    private static final double QUICK_SHARE = 0.05;

    /** Requests, reads and watches have separate numbers. */
    private record Call(MessageType type, RequestId id) {}

    final ReplicaId replica;
    private final Links links;
    private final CallTimes times;
    private final CongestionWindow window = new CongestionWindow();
    private final Map<Call, Download> byCall = new LinkedHashMap<>();

    /** The downloads that have bytes left to ask for, by deadline. A new one is never put before one that has begun. */
    private final List<Download> queue = new ArrayList<>();

    private long inFlightBytes;
    private long begunBytes;

    /** When the last part arrived, or the first fetch after that was sent. */
    private long waitingSince;

    private double measuredBytes;
    private double measuredNanos;

    /** Whether fetches ask for a slot: from when a transfer is at risk, until one is quick or gets its slot quickly. */
    boolean isSlow;

    /** The replica's remaining credit. If it was granted none, the bytes until the client reconsiders. */
    long credit = Credit.FIRST.bytes();

    DownloadLink(ReplicaId replica, Links links) {
        this.replica = replica;
        this.links = links;
        this.times = links.times;
        window.configure(times.configuredRetry() / 2);
    }

    /** Null if the replica has offered nothing for that call. */
    Download get(MessageType type, RequestId call) {
        return byCall.get(new Call(type, call));
    }

    Collection<Download> all() {
        return byCall.values();
    }

    long windowBytes() {
        return Math.min(window.bytes(), MAX_WINDOW_BYTES);
    }

    void add(Download download) {
        byCall.put(new Call(download.name.type(), download.name.call()), download);
        int place = queue.size();
        while (place > 0
                && queue.get(place - 1).askedBytes == 0
                && queue.get(place - 1).deadline - download.deadline > 0) {
            place--;
        }
        queue.add(place, download);
    }

    /** Ends a download, and lets the replica drop the answer. */
    void remove(Download download, List<ClientEffect> effects) {
        byCall.remove(new Call(download.name.type(), download.name.call()));
        queue.remove(download);
        begunBytes -= download.askedBytes > 0 ? download.name.bytes() : 0;
        download.inFlight
                .values()
                .forEach(fetch -> inFlightBytes -= fetch.message().length());
        release(download.name, effects);
    }

    void release(HeldAnswer name, List<ClientEffect> effects) {
        effects.add(new ClientEffect.Send(replica, links.seal(FetchAnswer.release(name))));
    }

    /** Asks for parts of the wanted downloads while the window has room. */
    void fill(Predicate<Download> isWanted, List<ClientEffect> effects) {
        while (inFlightBytes < windowBytes()) {
            Download next = next(isWanted);
            if (next == null) {
                return;
            }
            fetchPartOf(next, effects);
        }
    }

    /**
     * Picks the next download, skipping those that would probably miss their deadlines. If all would, an idle link
     * tries the last one.
     */
    private Download next(Predicate<Download> isWanted) {
        boolean mayBegin = begunBytes < MAX_BEGUN_BYTES && (!isSlow || hasRoomToWait());
        Download last = null;
        for (Download download : queue) {
            boolean hasBegun = download.askedBytes > 0;
            if ((hasBegun ? !download.awaitsSlot() : mayBegin) && isWanted.test(download)) {
                if (download.hasSlot || fits(download, hasBegun ? 1 : SAFE_SHARE)) {
                    return download;
                }
                last = download;
            }
        }
        return last == null || last.askedBytes > 0 || inFlightBytes == 0 ? last : null;
    }

    /**
     * Whether another fetch may wait for a slot. Waiting fetches leave half of the window to transfers that have slots.
     * One more may wait if any of them can no longer meet its deadline.
     */
    private boolean hasRoomToWait() {
        boolean hasHopeless = queue.stream().anyMatch(download -> download.awaitsSlot() && !fits(download, 1));
        return inFlightBytes < windowBytes() / 2 + (hasHopeless ? partBytes() : 0);
    }

    private boolean fits(Download download, double shareOfTimeLeft) {
        return (inFlightBytes + download.unaskedBytes()) * nanosPerByte()
                <= shareOfTimeLeft * (download.deadline - times.now());
    }

    private void fetchPartOf(Download download, List<ClientEffect> effects) {
        int length = Math.min(download.unaskedBytes(), partBytes());
        isSlow |= !download.hasSlot && !fits(download, SAFE_SHARE);
        long millisLeft = links.parts.asksForSlot(isSlow || download.hasSlot)
                ? Math.max(1, Duration.ofNanos(download.deadline - times.now()).toMillis())
                : 0;
        download.waitingSince = download.inFlight.isEmpty() ? times.now() : download.waitingSince;
        send(download, new FetchAnswer(download.name, download.askedBytes, length, (int) millisLeft), effects);
        waitingSince = inFlightBytes == 0 ? times.now() : waitingSince;
        inFlightBytes += length;
        begunBytes += download.askedBytes == 0 ? download.name.bytes() : 0;
        download.askedBytes += length;
        if (download.unaskedBytes() == 0) {
            queue.remove(download);
        }
    }

    private int partBytes() {
        return (int) Math.min(AnswerPart.MAX_BYTES, windowBytes() / PARTS_IN_A_WINDOW);
    }

    private void send(Download download, FetchAnswer fetch, List<ClientEffect> effects) {
        download.inFlight.put(fetch.offset(), new Download.Fetch(fetch, times.now(), links.probes.mark()));
        effects.add(new ClientEffect.Send(replica, links.seal(fetch)));
    }

    /** The part for this fetch has arrived. */
    void onArrived(Download download, Download.Fetch fetch) {
        int length = fetch.message().length();
        if (fetch.message().millisLeft() > 0 && !download.hasSlot) {
            download.hasSlot = true; // The wait for a slot says nothing about the link.
            isSlow &= times.now() - download.waitingSince > QUICK_SHARE * times.timeout();
        } else {
            measuredBytes = DECAY * measuredBytes + length;
            measuredNanos = DECAY * measuredNanos + silence();
            window.onMeasured(times.now() - fetch.sentAt(), times.now());
            window.resize(length, times.now() - fetch.sentAt(), inFlightBytes);
            isSlow &= download.name.bytes() * nanosPerByte() > QUICK_SHARE * times.timeout();
        }
        waitingSince = times.now();
        inFlightBytes -= length;
        download.waitingSince = times.now();
    }

    /** Repeats the fetches that a probe has overtaken. A fetch that was merely waiting for its slot is still answered only once. */
    void repeatLost(Download download, List<ClientEffect> effects) {
        long pause = download.awaitsSlot() ? 2 * times.configuredRetry() : times.configuredRetry();
        for (Download.Fetch fetch : List.copyOf(download.inFlight.values())) {
            if (times.now() - fetch.sentAt() >= pause && !links.probes.isInTransit(replica, fetch.mark())) {
                send(download, fetch.message(), effects);
            }
        }
    }

    long silence() {
        return times.now() - waitingSince;
    }

    boolean isMeasured() {
        return measuredBytes > 0;
    }

    /** 0 until something is measured, so every link gets a try. */
    private double nanosPerByte() {
        return measuredBytes == 0 ? 0 : measuredNanos / measuredBytes;
    }

    /** How long the rest of a download would take here. While its next part is late, the estimate grows. */
    double nanosToFinish(Download download) {
        double measured = download.missingBytes() * nanosPerByte();
        if (download.inFlight.isEmpty()) {
            // A busy link should not duplicate a download that is only slightly late.
            return inFlightBytes == 0 ? measured : measured + times.configuredRetry();
        }
        double waited = (double) (times.now() - download.waitingSince);
        double stalled = silence() * Math.max(1.0, (double) download.missingBytes() / partBytes());
        return Math.max(measured, Math.max(waited, stalled));
    }
}
