package dev.quorate.simulator.network;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.journal.Journal;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.kernel.Seed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Carries frames between nodes. Nobody can send in another's name: like an authenticated channel, a link says who is at
 * its other end. Not thread-safe.
 */
public final class SimNetwork {
    private final Scheduler scheduler;
    private final Journal journal;
    private final int replicas;
    private final List<Link> links = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<Site> sites = new ArrayList<>();
    private long maxQueuedBytes = Long.MAX_VALUE;
    /** The latest arrival of all frames, and of those that were sent before the links last changed their speed. */
    private long lastArrivalNanos;

    private long settledNanos;
    /** Looked up only, never iterated over. */
    private final Map<LinkConditions, Long> firstSetNanos = new HashMap<>();

    private LinkConditions conditions = LinkConditions.timely();
    private BiPredicate<Packet, Peer> interceptor = (packet, to) -> false;

    /** Somebody who is connected to the network. A node whose timers repeat what was lost may ignore the state of its channels. */
    public interface Node {
        /** A packet arrives that left its sender at {@code sentAtNanos}. */
        void receive(Packet packet, long sentAtNanos);

        /** The channel to {@code peer} stands again: what was sent before may be lost. */
        default void reconnected(Peer peer) {}

        /** The channel to {@code peer} broke. */
        default void disconnected(Peer peer) {}
    }

    public SimNetwork(Scheduler scheduler, Journal journal, Seed seed, int replicas, int clients) {
        this.scheduler = scheduler;
        this.journal = journal;
        this.replicas = replicas;
        int size = replicas + clients;
        for (int i = 0; i < size; i++) {
            nodes.add(null);
            sites.add(new Site(scheduler, i < replicas));
        }
        for (int i = 0; i < size * size; i++) {
            links.add(new Link(seed.stream("link", i), new Connection(sites.get(i / size), sites.get(i % size))));
        }
    }

    public void attach(Peer peer, Node node) {
        nodes.set(index(peer), node);
    }

    /** Sends; the frame may get lost. */
    public void send(Packet packet, Peer to) {
        if (interceptor.test(packet, to)) {
            return;
        }
        transmit(packet, to);
    }

    /** Sends without asking the interceptor. */
    public void transmit(Packet packet, Peer to) {
        Link link = link(packet.from(), to);
        if (link.isCut()) {
            lose(packet, to, "the link is cut");
        } else if (link.isHeld()) {
            if (!link.hold(packet)) {
                lose(packet, to, "the link holds too many");
            }
        } else if (link.connection().queuedBytes() + packet.frame().length() > maxQueuedBytes) {
            lose(packet, to, "the link is full");
        } else if (link.loses(conditions)) {
            lose(packet, to, "bad luck");
        } else {
            deliverLater(link, packet, to);
            if (conditions.duplication() > 0 && link.random().chance(conditions.duplication())) {
                deliverLater(link, packet, to);
            }
        }
    }

    private void deliverLater(Link link, Packet packet, Peer to) {
        long sentAt = scheduler.now();
        link.connection().carry(packet.frame().length(), () -> {
            long arrival = link.arrival(conditions, scheduler.now());
            lastArrivalNanos = Math.max(lastArrivalNanos, arrival);
            scheduler.at(arrival, () -> node(to).receive(packet, sentAt));
        });
    }

    /** When these conditions were first set; now if they never were. */
    public long firstSetNanos(LinkConditions conditions) {
        return firstSetNanos.getOrDefault(conditions, scheduler.now());
    }

    /** Until this time, frames may wait behind one that a link has delayed before it healed. */
    public long settledNanos() {
        return settledNanos;
    }

    /** The longest that a frame between these members has waited for finite resources, since the conditions were last set. */
    public long queueNanos(List<Peer> members) {
        long longest = 0;
        for (Peer from : members) {
            for (Peer to : members) {
                longest = Math.max(longest, link(from, to).connection().longestWaitNanos());
            }
        }
        return longest;
    }

    /** Whether a frame from before this time still waits in its sender's queue. */
    public boolean hasQueuedSince(long nanos) {
        return links.stream().anyMatch(link -> link.connection().hasQueuedSince(nanos));
    }

    /** Notes that a packet did not arrive. */
    public void lose(Packet packet, Peer to, String why) {
        journal.add(new SimEvent.Lost(scheduler.now(), packet.from(), to, packet.frame(), why));
    }

    /** From now on {@code interceptor} sees each packet first; what it answers true to is its own to deliver. */
    public void intercept(BiPredicate<Packet, Peer> interceptor) {
        this.interceptor = interceptor;
    }

    // --- what faults do to it

    /** How all links treat frames from now on. */
    public void setConditions(LinkConditions conditions) {
        settledNanos = conditions.equals(this.conditions) ? settledNanos : lastArrivalNanos;
        this.conditions = conditions;
        firstSetNanos.putIfAbsent(conditions, scheduler.now());
        links.forEach(link -> link.connection().forgetWaits());
    }

    /** Loses whatever is sent from one to the other, until as many {@link #mend} undo it. */
    public void cut(Peer from, Peer to) {
        link(from, to).changeDrops(1);
    }

    /** Cuts a link, and also loses what waits in its sender's queue. */
    public void sever(Peer from, Peer to) {
        cut(from, to);
        link(from, to).connection().reset();
    }

    /** Undoes one {@link #cut} or {@link #sever}. */
    public void mend(Peer from, Peer to) {
        link(from, to).changeDrops(-1);
    }

    /** Keeps whatever is sent from one to the other until as many {@link #release} undo it. */
    public void hold(Peer from, Peer to) {
        link(from, to).changeHolds(1);
    }

    /** Undoes one {@link #hold}; with the last one everything that was kept goes on its way. */
    public void release(Peer from, Peer to) {
        Link link = link(from, to);
        link.changeHolds(-1);
        deliverHeld(link, to);
    }

    private void deliverHeld(Link link, Peer to) {
        if (!link.isHeld()) {
            for (Packet packet = link.nextHeld(); packet != null; packet = link.nextHeld()) {
                deliverLater(link, packet, to);
            }
        }
    }

    /** Makes a link slower by a factor; 1 is its usual speed. */
    public void slow(Peer from, Peer to, int factor) {
        link(from, to).setSlowness(factor);
        settledNanos = lastArrivalNanos;
    }

    /** Makes a link lose at least this share of frames; 0 is its usual loss. */
    public void lossy(Peer from, Peer to, double loss) {
        link(from, to).setExtraLoss(loss);
    }

    /** Limits the uplink and the downlink of a member, which all its connections share, until {@link #widen} undoes it. */
    public void narrow(Peer member, int bytesPerMilli) {
        sites.get(index(member)).narrow(bytesPerMilli);
    }

    /** Undoes one {@link #narrow} with the same width. */
    public void widen(Peer member, int bytesPerMilli) {
        Site site = sites.get(index(member));
        site.widen(bytesPerMilli);
        lastArrivalNanos = Math.max(lastArrivalNanos, site.freeAtNanos());
        settledNanos = lastArrivalNanos;
    }

    /** Limits each connection from or to a member whose links are {@linkplain #narrow narrow}, as packet loss does. */
    public void limitConnections(Peer member, int bytesPerMilli) {
        sites.get(index(member)).limitConnections(bytesPerMilli);
    }

    /** Lets a member take so long for each incoming frame, and again for each 16 KiB. */
    public void setFrameNanos(Peer member, long nanos) {
        sites.get(index(member)).setFrameNanos(nanos);
    }

    /** Bounds the queue of each connection. A frame that does not fit is lost. */
    public void setMaxQueuedBytes(long bytes) {
        maxQueuedBytes = bytes;
    }

    /** Lets each connection queue as much as the transport does for a peer. */
    public void boundQueues(ClusterConfig config) {
        setMaxQueuedBytes(6L * config.limits().maxBatchMessageBytes() + 2L * config.maxMessageBytes());
    }

    /** Tells both ends that they are connected again. */
    public void reconnect(Peer one, Peer other) {
        node(one).reconnected(other);
        node(other).reconnected(one);
    }

    /** Tells both ends that they are not connected any more. */
    public void disconnect(Peer one, Peer other) {
        node(one).disconnected(other);
        node(other).disconnected(one);
    }

    /** The node at {@code to}, if a handshake from {@code from} would get there and back now. */
    public Optional<Node> reach(Peer from, Peer to) {
        return Stream.of(link(from, to), link(to, from)).anyMatch(link -> link.isCut() || link.isHeld())
                ? Optional.empty()
                : Optional.ofNullable(node(to));
    }

    private Node node(Peer peer) {
        return nodes.get(index(peer));
    }

    private Link link(Peer from, Peer to) {
        return links.get(index(from) * nodes.size() + index(to));
    }

    private int index(Peer peer) {
        if (peer instanceof Peer.OfReplica replica) {
            return replica.id().value();
        }
        return replicas + ((Peer.OfClient) peer).id().value();
    }
}
