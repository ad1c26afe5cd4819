package dev.quorate.simulator;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Reply;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Places;
import dev.quorate.simulator.node.World;
import java.util.HashMap;
import java.util.Map;

/** A client that is admitted while the cluster runs, and starts from that configuration. Asks for one thing after the other. */
final class LateClient implements SimNetwork.Node {
    private static final int OPERATIONS = 10;
    private static final long MAX_THINK_NANOS = 50_000_000;

    private final World world;
    private final ClientId id;
    private final Peer peer;
    private final CoreFactory cores;
    private final OperationGenerator operations;
    private final Randomness random;
    /** Looked up only, never iterated over. */
    private final Map<ClientTimer, Scheduler.Cancellable> timers = new HashMap<>();

    private ClusterConfig config;
    private Places places;
    /** Null until it is admitted. */
    private ClientCore core;

    private int left;

    LateClient(World world, ClientId id, CoreFactory cores, OperationGenerator operations) {
        this.world = world;
        this.id = id;
        this.peer = new Peer.OfClient(id);
        this.cores = cores;
        this.operations = operations;
        this.random = world.seed().stream("late client", id.value());
    }

    Peer peer() {
        return peer;
    }

    /** How many of its operations have no result yet; none before it is admitted, and after it was revoked. */
    int requestsLeft() {
        return left;
    }

    /** It is admitted. */
    void start(ClusterConfig current) {
        left = OPERATIONS;
        core = enter(current);
        invoke();
    }

    private ClientCore enter(ClusterConfig next) {
        Identity first = world.members().clients().get(id.value());
        config = next;
        places = new Places(next);
        return cores.client(next, first, 1);
    }

    private void invoke() {
        if (left > 0) {
            handle(new ClientEvent.Invoke(left, operations.next(random)));
        }
    }

    private void follow(Handover handover) {
        ClusterConfig next = Handovers.next(config, handover);
        if (next.clients().stream().noneMatch(client -> client.id().equals(id))) {
            left = 0;
            core = null;
            return;
        }
        ClientCore entered = enter(next);
        core = new ClientCore(id, entered.validator(), core.protocol(), entered.sealer());
        handle(new ClientEvent.EpochBegan(next, core.sealer()));
    }

    private void handle(ClientEvent event) {
        if (core != null) {
            core.protocol().handle(event, world.now()).forEach(this::apply);
        }
    }

    private void apply(ClientEffect effect) {
        if (effect instanceof ClientEffect.Send send) {
            world.network().send(new Packet(peer, send.message().frame()), places.of(send.to()));
        } else if (effect instanceof ClientEffect.SendToAll send) {
            places.all()
                    .forEach(replica ->
                            world.network().send(new Packet(peer, send.message().frame()), replica));
        } else if (effect instanceof ClientEffect.StartTimer start) {
            stop(start.timer());
            timers.put(
                    start.timer(),
                    world.scheduler()
                            .after(start.delay().toNanos(), () -> handle(new ClientEvent.TimerFired(start.timer()))));
        } else if (effect instanceof ClientEffect.StopTimer stop) {
            stop(stop.timer());
        } else if (effect instanceof ClientEffect.Complete || effect instanceof ClientEffect.Fail) {
            world.coverage().count("invocation of a client that was admitted later ends");
            left--;
            world.scheduler().after(random.between(0, MAX_THINK_NANOS), this::invoke);
        }
    }

    private void stop(ClientTimer timer) {
        Scheduler.Cancellable running = timers.remove(timer);
        if (running != null) {
            running.cancel();
        }
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        if (core == null || places.memberAt(packet.from()).isEmpty()) {
            world.network().lose(packet, peer, "the receiver is no client, or the sender no replica");
            return;
        }
        Validation validation = core.validator()
                .validate(packet.frame(), places.memberAt(packet.from()).get());
        if (validation instanceof Validation.Accepted accepted) {
            Verified<?> message = accepted.message();
            if (message.message() instanceof Reply) {
                handle(new ClientEvent.ReplyReceived(message.as(Reply.class)));
            } else if (message.message() instanceof Handover handover) {
                follow(handover);
            }
        }
    }

    @Override
    public void reconnected(Peer other) {
        // Its timers ask again.
    }

    @Override
    public void disconnected(Peer other) {
        // As above.
    }
}
