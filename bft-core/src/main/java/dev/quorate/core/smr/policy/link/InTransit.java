package dev.quorate.core.smr.policy.link;

import dev.quorate.core.ReplicaId;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Tells a late message from a lost one (docs/internals/links.md). A channel keeps its order, and a peer answers a <i>probe</i> at once. So when the
 * answer arrives, everything that either side sent before the probe has arrived too, or is lost. That takes as long as the link and
 * both machines need, so nothing has to be tuned.
 *
 * <p>Probes go out only while somebody asks, and at most one to each peer in a unit of time. Not final: step tests put in links that
 * take no time.
 *
 * <p>Bound: one entry for each peer and {@link Topic}.
 */
public class InTransit {
    /** Why somebody wants to know. Topics do not affect each other. */
    public enum Topic {
        /** This replica is stuck, and would ask its peers for help. */
        OWN_PROGRESS,
        /** A peer is stuck, and this replica would repeat what it needs. */
        PEER_PROGRESS,
        /** This replica would fetch the primary's stream from a peer. */
        STREAM,
        /** This backup would forward more small requests. */
        FORWARDED,
        /** This replica would show a large request that the primary does not order. */
        SHOWN_REQUEST,
        /** This replica would show a peer who has left its view. */
        SHOWN_VIEW_CHANGES,
        CHECKPOINTS,
        STABLE
    }

    private static final long NEVER = -1;

    private static final int PROBES_IN_MEMORY = 10;

    /** What has been the case since a time, and the first probe that follows the last message about it. */
    private record Wait(Object situation, long since, long mark) {}

    private final class Link {
        private final Map<Topic, Wait> waits = new EnumMap<>(Topic.class);
        private final Recent roundTrips = Recent.highest(memory);

        // A probe is named by its time.
        private long probed = NEVER;
        private long answered = NEVER;

        /** The time of the last answer, or of the first probe after it. */
        private long silentSince;

        private long lastRoundTrip;

        /** Whether the last probe has gone out on an earlier connection, so that no answer is to be expected. */
        private boolean isReconnected;
    }

    private final LongSupplier clock;
    private final long memory;
    private final Map<ReplicaId, Link> links = new TreeMap<>();
    private final Set<ReplicaId> toProbe = new TreeSet<>();

    /**
     * @param clock monotonic and not negative, in the unit of all times here
     * @param memory for how long a measured round trip counts
     */
    public InTransit(LongSupplier clock, long memory) {
        this.clock = clock;
        this.memory = memory;
    }

    private Link link(ReplicaId peer) {
        return links.computeIfAbsent(peer, first -> new Link());
    }

    /** Names all that was sent to and by a peer, up to the end of this event. A probe follows it. */
    public long mark(ReplicaId peer) {
        toProbe.add(peer);
        return link(peer).probed + 1;
    }

    /** Whether a probe of this time or a later one was answered. This sends no probe. */
    public boolean hasAnswered(ReplicaId peer, long time) {
        return link(peer).answered >= time;
    }

    /** An answer to something other than a probe has taken so long. */
    public void onRoundTrip(ReplicaId peer, long duration) {
        link(peer).roundTrips.add(duration, clock.getAsLong());
    }

    /** Whether all messages before a {@link #mark} have arrived or are lost. If that is unknown, a probe finds out. */
    public boolean hasPassed(ReplicaId peer, long mark) {
        if (link(peer).answered >= mark) {
            return true;
        }
        toProbe.add(peer);
        return false;
    }

    /**
     * Whether a situation has outlasted a round trip, so that no message in transit will change it. The caller then repeats something,
     * which gets another round trip. A peer that answers no probe gets no repetition.
     */
    public boolean isLost(ReplicaId peer, Topic topic, Object situation) {
        if (isNew(peer, topic, situation)) {
            begin(peer, topic, situation, clock.getAsLong());
        }
        Wait wait = link(peer).waits.get(topic);
        boolean isLost = hasPassed(peer, wait.mark());
        if (isLost) {
            begin(peer, topic, situation, wait.since());
        }
        return isLost;
    }

    /** Whether to send a message: it is the first copy, or the last one {@linkplain #isLost is lost}. */
    public boolean maySend(ReplicaId peer, Topic topic, Object message) {
        boolean isFirst = isNew(peer, topic, message);
        return isLost(peer, topic, message) || isFirst;
    }

    /**
     * Whether to turn to others for what a peer should send: it {@linkplain #isLost is lost}, or the peer takes more than twice its
     * recent round trip. The peer may be dead or faulty, so the caller bounds that patience.
     */
    public boolean isOverdue(ReplicaId peer, Topic topic, Object situation, long least, long longest) {
        if (isLost(peer, topic, situation)) {
            return true;
        }
        long waited = Math.max(clock.getAsLong() - link(peer).waits.get(topic).since(), silence(peer));
        return waited >= Math.min(longest, Math.max(least, 2 * roundTrip(peer)));
    }

    private boolean isNew(ReplicaId peer, Topic topic, Object situation) {
        Wait wait = link(peer).waits.get(topic);
        return wait == null || !wait.situation().equals(situation);
    }

    private void begin(ReplicaId peer, Topic topic, Object situation, long since) {
        link(peer).waits.put(topic, new Wait(situation, since, mark(peer)));
    }

    /** The longest recent round trip to a peer, with the queues at both ends; 0 if none was measured. */
    public long roundTrip(ReplicaId peer) {
        return link(peer).roundTrips.value(clock.getAsLong()).orElse(0);
    }

    /** The longest recent round trip, without those of the {@code f} slowest peers. So Byzantine replicas cannot inflate it. */
    public long commonRoundTrip(int f) {
        return commonRoundTrip(links.keySet(), f, false);
    }

    /**
     * The same among these peers.
     *
     * @param withOpen whether a round trip counts before it has ended
     */
    public long commonRoundTrip(Collection<ReplicaId> peers, int f, boolean withOpen) {
        return peers.stream()
                .map(peer -> withOpen ? openRoundTrip(peer) : roundTrip(peer))
                .sorted(Comparator.reverseOrder())
                .skip(f)
                .findFirst()
                .orElse(0L);
    }

    /** The longest recent round trip to a peer, including one that has not ended. */
    long openRoundTrip(ReplicaId peer) {
        return Math.max(roundTrip(peer), silence(peer));
    }

    /** For how long a peer has answered none of the probes that are in flight. */
    public long silence(ReplicaId peer) {
        Link link = link(peer);
        return link.answered == link.probed ? 0 : clock.getAsLong() - link.silentSince;
    }

    /** Sends the probes that are needed, each with its name. Called last for every event, so that they follow its messages. */
    public void probe(ObjLongConsumer<ReplicaId> send) {
        if (toProbe.isEmpty()) {
            return;
        }
        long now = clock.getAsLong();
        for (Iterator<ReplicaId> peers = toProbe.iterator(); peers.hasNext(); ) {
            ReplicaId peer = peers.next();
            Link link = link(peer);
            if (now - link.probed >= (link.isReconnected ? 1 : gap(peer))) {
                link.isReconnected = false;
                link.silentSince = now - silence(peer);
                link.probed = now;
                send.accept(peer, now);
                peers.remove();
            }
        }
    }

    /** Probes are work for a slow machine, too. So about one is in flight, but a lost one is soon replaced. */
    private long gap(ReplicaId peer) {
        return Math.max(1, Math.min(memory / PROBES_IN_MEMORY, Math.max(link(peer).lastRoundTrip, silence(peer) / 2)));
    }

    public void onConnected(ReplicaId peer) {
        link(peer).isReconnected = true;
    }

    public void onAnswer(ReplicaId peer, long probe) {
        Link link = link(peer);
        if (probe > link.answered && probe <= link.probed) {
            long now = clock.getAsLong();
            link.answered = probe;
            link.silentSince = now;
            link.lastRoundTrip = now - probe;
            link.roundTrips.add(now - probe, now);
        }
    }
}
