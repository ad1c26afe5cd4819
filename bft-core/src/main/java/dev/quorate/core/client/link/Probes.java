package dev.quorate.core.client.link;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tells a session whether an answer is late or lost, with {@link InTransit}. Its probe is a session id query, which a
 * replica answers at once. Queries are signed, so a session probes only for answers that are late. All times are in
 * nanoseconds.
 */
public final class Probes {
    private static final long MEMORY = Duration.ofSeconds(5).toNanos();

    /** A probe's answer is accepted until this many further probes have been sent. */
    private static final int REMEMBERED = 256;

    private final Links links;
    private final CallTimes times;

    /** The time of each recent probe, oldest first. */
    private final SequencedMap<RequestId, Long> sent = new LinkedHashMap<>();

    private final Map<ReplicaId, Long> lastProbe = new TreeMap<>();

    /**
     * Each replica's latest delay for a large answer. It never expires, or a session that calls rarely would fetch each
     * large answer twice.
     */
    private final Map<ReplicaId, Long> lastDelay = new TreeMap<>();

    private final Set<ReplicaId> silent = new TreeSet<>();
    /** The recipients of this event's probe. Reused, because most events have none. */
    private final List<ReplicaId> due = new ArrayList<>();

    private InTransit inTransit;
    private long origin;
    private long clock = -1;
    private long count;

    Probes(Links links) {
        this.links = links;
        this.times = links.times;
    }

    void startOver() {
        inTransit = new InTransit(this::mark, MEMORY);
        sent.clear();
        lastProbe.clear();
        lastDelay.clear();
        silent.clear();
    }

    /** Gives each event a unique timestamp, so that messages and probes are ordered even on a coarse clock. */
    public void onEvent() {
        origin = clock < 0 ? times.now() : origin;
        clock = Math.max(clock + 1, times.now() - origin);
    }

    /** A timestamp that covers all messages sent up to the end of the current event. */
    public long mark() {
        return clock;
    }

    /** Whether every message sent to or by a replica before a {@link #mark} has arrived or is lost. */
    boolean hasPassed(ReplicaId replica, long mark) {
        return links.isDisconnected(replica) || inTransit.hasAnswered(replica, mark);
    }

    /** The opposite of {@link #hasPassed}. While it holds, calling this also schedules probes. */
    public boolean isInTransit(ReplicaId replica, long mark) {
        if (hasPassed(replica, mark)) {
            return false;
        }
        Long last = lastProbe.get(replica);
        if (last == null || inTransit.hasAnswered(replica, last) || clock - last >= times.configuredRetry() / 2) {
            inTransit.mark(replica);
        }
        return true;
    }

    /** Like {@link #isInTransit}, but probes begin only {@code clientRetryMillis} after {@code since}. */
    public boolean isInTransit(ReplicaId replica, long mark, long since) {
        return times.now() - since < times.configuredRetry() ? !hasPassed(replica, mark) : isInTransit(replica, mark);
    }

    /** Marks a replica as silent, because a call gave up waiting for it. */
    public void onLate(ReplicaId replica) {
        silent.add(replica);
    }

    /** A replica has replied to any call. */
    public void onReply(ReplicaId replica) {
        silent.remove(replica);
    }

    /** Whether a replica was late, and has replied to no call since. It gets no {@linkplain CallTimes#hedge hedge}. */
    public boolean isSilent(ReplicaId replica) {
        return silent.contains(replica);
    }

    /** Measures how long a late replica takes. */
    public void probe(ReplicaId replica) {
        isInTransit(replica, clock);
    }

    /** How long to wait for a large answer: twice what {@code f+1} replicas have needed, so that faulty ones cannot raise it. */
    public long patience() {
        long delay = lastDelay.entrySet().stream()
                .map(last -> Math.max(last.getValue(), inTransit.roundTrip(last.getKey())))
                .sorted(Comparator.reverseOrder())
                .skip(links.config().f())
                .findFirst()
                .orElse(0L);
        return Math.min(times.longestRetry(), 2 * delay);
    }

    /** Records how long a large answer took, which is what a probe queued behind it would have measured. */
    public void onDelivered(ReplicaId replica, long delay) {
        inTransit.onRoundTrip(replica, delay);
        lastDelay.put(replica, delay);
    }

    /** Returns whether this answers a probe. */
    public boolean onAnswer(Reply answer) {
        Long time = sent.get(answer.request());
        if (time == null || inTransit.hasAnswered(answer.replica(), time)) {
            return false;
        }
        inTransit.onAnswer(answer.replica(), time);
        lastDelay.putIfAbsent(answer.replica(), 0L); // A probe may have measured an outage, so its time expires.
        return true;
    }

    /** Sends the probes that this event needs, behind its other messages. They share one signature. */
    public void send(long session, List<ClientEffect> effects) {
        due.clear();
        inTransit.probe((replica, time) -> due.add(replica));
        if (due.isEmpty()) {
            return;
        }
        RequestId id = Question.PROBE.beside(new RequestId(
                links.self, session + count++ % (2 * REMEMBERED) * RequestId.SESSION_STEP, RequestId.QUESTION));
        sent.putIfAbsent(id, clock);
        if (sent.size() > REMEMBERED) {
            sent.pollFirstEntry();
        }
        Verified<Request> question = links.seal(new Request(id, Bytes.EMPTY));
        for (ReplicaId replica : due) {
            lastProbe.put(replica, clock);
            effects.add(new ClientEffect.Send(replica, question));
        }
    }
}
