package dev.quorate.simulator;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SessionRun;

/** A client that is admitted while the cluster runs, and starts from that configuration. Asks for one thing after the other. */
final class LateClient implements SimNetwork.Node {
    private static final int OPERATIONS = 10;
    private static final long MAX_THINK_NANOS = 50_000_000;

    private final World world;
    private final ClientId id;
    private final Peer peer;
    private final OperationGenerator operations;
    private final Randomness random;

    /** Null until it is admitted. */
    private SessionRun session;

    private int left;

    LateClient(World world, ClientId id, OperationGenerator operations) {
        this.world = world;
        this.id = id;
        this.peer = new Peer.OfClient(id);
        this.operations = operations;
        this.random = world.seed().stream("late client", id.value());
    }

    Peer peer() {
        return peer;
    }

    /** How many of its operations have no result yet; none before it is admitted, and after it was revoked. */
    int requestsLeft() {
        return isMember() ? left : 0;
    }

    /** It is admitted. */
    void start(ClusterConfig current) {
        left = OPERATIONS;
        session = SessionRun.unwatched(world, id, 1, current, (ticket, result) -> ended());
        invoke();
    }

    private boolean isMember() {
        return session != null && !session.isClosed();
    }

    private void invoke() {
        if (requestsLeft() > 0) {
            session.invoke(left, operations.next(random));
        }
    }

    private void ended() {
        world.coverage().count("invocation of a client that was admitted later ends");
        left--;
        world.scheduler().after(random.between(0, MAX_THINK_NANOS), this::invoke);
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        if (isMember()) {
            session.receive(packet);
        } else {
            world.network().lose(packet, peer, "the receiver is no client");
        }
    }
}
