package dev.quorate.simulator.steady;

import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.network.Turns;
import dev.quorate.simulator.node.World;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.ToLongBiFunction;

/**
 * Carries the frames of a {@link Testbed}. Other simulations give work no cost. Here each link carries 1 Gbit/s, and each replica has
 * one processor for its incoming frames.
 */
final class LinkModel {
    private static final long NANOS_PER_BYTE_ON_LINK = 8;
    private static final long NANOS_PER_FRAME = 50_000;
    private static final long NANOS_PER_BYTE = 2;
    private static final long NANOS_PER_BYTE_IF_SLOW = 200;

    private final World world;
    private final Randomness random;
    private final long nanosPerByte;

    /** Looked up only, never iterated over. */
    private final Map<Peer, Receiver> receivers = new HashMap<>();

    private long delayNanos;
    private long jitterNanos = Testbed.MILLI / 10;
    private BiPredicate<Peer, Peer> isCut = (from, to) -> false;
    private ToLongBiFunction<Peer, Peer> extraNanos = (from, to) -> 0;

    LinkModel(World world, Workload workload) {
        this.world = world;
        this.random = world.seed().stream("links");
        this.nanosPerByte = workload.slowMachines() ? NANOS_PER_BYTE_IF_SLOW : NANOS_PER_BYTE;
        this.delayNanos = workload.linkMillis() * Testbed.MILLI;
        world.network().intercept(this::carry);
    }

    void attach(Peer peer, SimNetwork.Node node) {
        world.network().attach(peer, node);
        receivers.put(peer, new Receiver(node, peer instanceof Peer.OfReplica));
    }

    long delayNanos() {
        return delayNanos;
    }

    void setDelayMillis(int millis) {
        delayNanos = millis * Testbed.MILLI;
    }

    /** From now on a frame takes up to so much longer than the delay. It overtakes no other one. */
    void setJitterMillis(int millis) {
        jitterNanos = millis * Testbed.MILLI;
    }

    /** From now on these links, by sender and receiver, lose everything. */
    void cut(BiPredicate<Peer, Peer> links) {
        isCut = links;
    }

    /** From now on these links, by sender and receiver, take so much longer. */
    void slow(BiPredicate<Peer, Peer> links, int millis) {
        extraNanos = (from, to) -> links.test(from, to) ? millis * Testbed.MILLI : 0;
    }

    private boolean carry(Packet packet, Peer to) {
        if (!isCut.test(packet.from(), to)) {
            Receiver receiver = receivers.get(to);
            Connection from = receiver.connections.computeIfAbsent(packet.from(), Connection::new);
            from.freeAtNanos = Math.max(world.now(), from.freeAtNanos)
                    + NANOS_PER_BYTE_ON_LINK * packet.frame().length();
            long travel = delayNanos + extraNanos.applyAsLong(packet.from(), to) + random.between(0, jitterNanos);
            from.lastArrivalNanos = Math.max(from.lastArrivalNanos, from.freeAtNanos + travel);
            world.scheduler().at(from.lastArrivalNanos, () -> receiver.arrive(from, packet));
        }
        return true;
    }

    /** One direction of a link. */
    private static final class Connection {
        private final boolean isOfReplica;
        private final Deque<Packet> unread = new ArrayDeque<>();
        private long freeAtNanos;
        private long lastArrivalNanos;

        private Connection(Peer sender) {
            isOfReplica = sender instanceof Peer.OfReplica;
        }
    }

    /** A machine. The connections of a replica take turns at its processor; a client needs no time. */
    private final class Receiver {
        private final SimNetwork.Node node;
        private final boolean isReplica;

        /** Looked up only, never iterated over. */
        private final Map<Peer, Connection> connections = new HashMap<>();

        private final Turns<Connection> turns = new Turns<>();
        private boolean isBusy;

        private Receiver(SimNetwork.Node node, boolean isReplica) {
            this.node = node;
            this.isReplica = isReplica;
        }

        private void arrive(Connection from, Packet packet) {
            if (!isReplica) {
                node.receive(packet, world.now());
                return;
            }
            if (from.unread.isEmpty()) {
                turns.add(from, from.isOfReplica);
            }
            from.unread.add(packet);
            if (!isBusy) {
                readNext();
            }
        }

        private void readNext() {
            Optional<Connection> next = turns.next();
            isBusy = next.isPresent();
            next.ifPresent(this::read);
        }

        private void read(Connection from) {
            Packet packet = from.unread.remove();
            if (!from.unread.isEmpty()) {
                turns.add(from, from.isOfReplica);
            }
            world.scheduler()
                    .after(NANOS_PER_FRAME + nanosPerByte * packet.frame().length(), () -> {
                        node.receive(packet, world.now());
                        readNext();
                    });
        }
    }
}
