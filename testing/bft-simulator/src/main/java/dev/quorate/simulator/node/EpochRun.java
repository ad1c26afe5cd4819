package dev.quorate.simulator.node;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Trouble;
import dev.quorate.core.driver.Inbox;
import dev.quorate.core.driver.Network;
import dev.quorate.core.driver.Rounds;
import dev.quorate.core.message.CrossCheck;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.node.service.ServiceOnMap;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A replica's channels in one epoch. It shows the checkers what the protocol does. */
final class EpochRun implements Network {
    private static final int MANY_PARTS = 50;

    /** What the outcome of validation depends on, besides the frame and its sender. */
    private record Context(long epoch, int hashOfUsigs) {}

    private final World world;
    private final SimReplica replica;
    private final ReplicaCore core;
    private final Outbox outbox;
    private final ProcessRun process;
    private final Rounds rounds;

    private final ClusterConfig config;

    private final Context context;

    private final Places places;
    private final List<Peer> others;

    /** Empty for a faulty replica. */
    private final Optional<ReplicaWatch> watch;

    private final CrossCheckChecker crossChecks;
    private final StripeMemoryChecker stripeMemory;

    /** By machine. Looked up only, never iterated over. */
    private final Map<Peer, Inbox> inboxes = new HashMap<>();
    /** The machines whose channels have broken, as far as the replica was told. Looked up only. */
    private final Set<Peer> lost = new HashSet<>();

    /** The last message that the protocol has got. A restored proposal comes from no channel, so a flag would not do. */
    private Verified<? extends Message> given;
    /** The message that the driver is broadcasting, whole or in stripes; null during other effects. */
    private Verified<? extends Message> broadcasting;

    EpochRun(World world, SimReplica replica, ProcessRun process, Rounds rounds) {
        ReplicaLifecycle.Current current = rounds.epoch();
        this.world = world;
        this.replica = replica;
        this.process = process;
        this.rounds = rounds;
        this.core = current.core();
        this.config = current.membership().config();
        this.outbox = replica.outboxIn(config);
        this.context = new Context(config.epoch().code(), config.usig().hashCode());
        this.places = new Places(config);
        this.others = places.all().stream()
                .filter(machine -> !machine.equals(replica.peer()))
                .toList();
        this.crossChecks = new CrossCheckChecker(world, replica, rounds);
        this.stripeMemory = new StripeMemoryChecker(world, replica, rounds);
        this.watch = replica.isWatched()
                ? Optional.of(new ReplicaWatch(replica.id(), core, config, new Watched()))
                : Optional.empty();
    }

    ProtocolStatus status() {
        return core.protocol().status();
    }

    /** The position at which a decision ends this epoch; empty unless the replica is bound to one. */
    Optional<SequenceNumber> decidedEnd() {
        return core.protocol()
                .trouble()
                .filter(trouble -> trouble.kind() == Trouble.Kind.AWAITS_QUORUM)
                .map(trouble -> status().executed());
    }

    ClusterConfig config() {
        return config;
    }

    // --- what comes in

    void receive(Packet packet, long sentAtNanos) {
        Optional<Peer> sender = places.memberAt(packet.from());
        if (sender.isEmpty()) {
            world.network().lose(packet, replica.peer(), "the receiver does not know the sender");
            return;
        }
        Inbox inbox = inboxes.computeIfAbsent(packet.from(), machine -> rounds.inbox(new Link(machine, sender.get())));
        Validation validation = inbox.screen(
                packet.frame(),
                world.validatedFrames().of(Places.from(sender.get(), packet), core.validator(), context));
        world.journal()
                .add(new SimEvent.Delivered(
                        world.now(), sentAtNanos, packet.from(), replica.peer(), packet.frame(), validation));
        if (replica.defersVotes() && inbox.defer(packet.frame())) {
            process.wake();
        } else if (validation instanceof Validation.Accepted accepted) {
            outbox.delayNanos(accepted.message(), packet.from())
                    .ifPresent(nanos -> after(nanos, () -> take(accepted.message(), inbox)));
        } else if (validation instanceof Validation.Rejected rejected) {
            count(rejected);
        }
    }

    private void count(Validation.Rejected rejected) {
        world.coverage().count("rejected by validation: " + rejected.reason());
    }

    private void after(long nanos, Runnable step) {
        if (nanos == 0) {
            step.run();
        } else {
            world.scheduler().after(nanos, () -> replica.inEpoch(this, step));
        }
    }

    private void take(Verified<? extends Message> valid, Inbox inbox) {
        for (Verified<? extends Message> message : outbox.received(valid)) {
            try {
                inbox.add(message); // A stripe is decoded here.
            } catch (RuntimeException e) {
                world.violated(
                        Invariant.SURVIVES_INPUT.violated(id() + " throws " + e + " when it receives " + message));
            }
        }
        process.wake();
    }

    /** The channel to a machine stands again, or has broken. Only those to the replicas of this epoch matter. */
    void onChannel(Peer machine, boolean stands) {
        if (places.memberAt(machine).orElse(null) instanceof Peer.OfReplica peer) {
            var _ = stands ? lost.remove(machine) : lost.add(machine);
            if (stands) {
                rounds.greeting().ifPresent(frame -> world.network().send(new Packet(replica.peer(), frame), machine));
            }
            post(stands ? new Event.PeerConnected(peer.id()) : new Event.PeerDisconnected(peer.id()));
        }
    }

    void post(Event event) {
        rounds.post(event);
    }

    /** The channel to one machine, which is {@code peer} in this epoch. */
    private final class Link implements Inbox.Channel {
        private final Peer machine;
        private final Peer peer;

        private Link(Peer machine, Peer peer) {
            this.machine = machine;
            this.peer = peer;
        }

        @Override
        public Peer peer() {
            return peer;
        }

        @Override
        public void answer(Bytes frame) {
            world.network().send(new Packet(replica.peer(), frame), machine);
        }

        @Override
        public void dropped(Bytes frame, Optional<Validation.Rejected> reason) {
            reason.ifPresent(EpochRun.this::count);
            replica.reached(reason.isPresent() ? Situation.DEFERRED_VOTE_FORGED : Situation.SURPLUS_VOTE_DROPPED);
        }

        @Override
        public void handled(Verified<? extends Message> message) {
            if (!(message.message() instanceof CrossCheck)) {
                world.handled(machine, replica.peer());
            }
            if (replica.isWatched()
                    && peer instanceof Peer.OfReplica sender
                    && process.driver().isRunning()) {
                crossChecks.onHandled(sender.id(), message.message(), message.equals(given));
            }
            given = null;
        }
    }

    // --- what the protocol does

    List<Effect> handle(ReplicaProtocol protocol, Event event) {
        if (event instanceof Event.Recovered first) {
            replica.entered(first);
        } else if (event instanceof Event.TimerFired fired) {
            world.journal().add(new SimEvent.TimerFired(world.now(), id(), fired.timer()));
        } else if (event instanceof Event.Received received) {
            given = received.message();
        }
        List<Effect> wanted;
        try {
            wanted = protocol.handle(world.adapt(event));
        } catch (RuntimeException e) {
            world.violated(Invariant.SURVIVES_INPUT.violated(id() + " throws " + e + " when it handles " + event));
            replica.stop("it threw " + e);
            return List.of();
        }
        watch.ifPresent(it -> it.handled(event, wanted));
        if (replica.isWatched()
                && event instanceof Event.Received received
                && received.message().message() instanceof Stripe) {
            stripeMemory.onStripe(protocol);
        }
        if (event instanceof Event.Executed executed
                && executed.results().stream().anyMatch(ServiceOnMap::isOverBudget)) {
            replica.reached(Situation.CALL_OVER_BUDGET);
        }
        return wanted;
    }

    /** The driver is about to carry out an effect. */
    void applied(Effect effect) {
        watch.ifPresent(it -> it.applied(effect));
        broadcasting = effect instanceof Effect.Broadcast all ? all.message() : null;
        if (effect instanceof Effect.InstallState && replica.health().hasWrappedMap()) {
            replica.reached(Situation.WRAPPED_MAP_RESTORED);
        }
        if (effect instanceof Effect.InstallState install
                && install.image().chunks().size() >= MANY_PARTS) {
            world.situations().reached(Situation.LARGE_STATE_FETCHED);
        } else if (effect instanceof Effect.StartTimer start && start.timer().kind() == TimerId.Kind.VIEW) {
            replica.waitsForView(start.delay());
        }
    }

    @Override
    public void send(ReplicaId to, Verified<? extends Message> message) {
        boolean isOwnStripe = message.message() instanceof Stripe && broadcasting != null;

        outbox.send(isOwnStripe && outbox.takesWholeProposals() ? broadcasting : message, List.of(places.of(to)));
    }

    @Override
    public void broadcast(Verified<? extends Message> message) {
        outbox.send(message, others);
    }

    @Override
    public void sendToClient(ClientId to, long session, Verified<? extends Message> message) {
        outbox.send(message, List.of(new Peer.OfClient(to)));
    }

    @Override
    public void sendToClients(Verified<? extends Message> message) {
        config.clients().forEach(client -> outbox.send(message, List.of(new Peer.OfClient(client.id()))));
    }

    @Override
    public void end() {
        world.note(Situation.EPOCH_ENDED, replica.id(), "ends its epoch");
    }

    @Override
    public Figures figures() {
        return new Figures(config.replicas().stream()
                .map(ClusterConfig.ReplicaInfo::id)
                .filter(peer -> !peer.equals(id()) && !lost.contains(places.of(peer)))
                .filter(peer -> reach(places.of(peer))
                        .flatMap(other -> other.refusalOf(replica.peer()))
                        .isEmpty())
                .toList());
    }

    /** Every liar claims that the replica was removed. */
    @Override
    public List<KeyRefusal> askPeers() {
        KeyRefusal lie = new KeyRefusal(config.epoch().code() + 1, true);
        return others.stream()
                .flatMap(machine -> reach(machine).stream())
                .flatMap(other -> other.isWatched() ? other.refusalOf(replica.peer()).stream() : Stream.of(lie))
                .toList();
    }

    private Optional<SimReplica> reach(Peer machine) {
        return world.network()
                .reach(replica.peer(), machine)
                .filter(SimReplica.class::isInstance)
                .map(SimReplica.class::cast);
    }

    /** The replica stops because peers refuse its key. A correct one of them must be in a later epoch without it. */
    void onDismissed(Situation situation) {
        replica.reached(situation);
        world.judged(Invariant.TRUE_REMOVAL);
        boolean wasRemoved = others.stream()
                .flatMap(machine -> reach(machine).filter(SimReplica::isWatched).flatMap(SimReplica::config).stream())
                .anyMatch(theirs -> theirs.epoch().number() > config.epoch().number()
                        && !new Places(theirs).all().contains(replica.peer()));
        if (replica.isWatched() && !wasRemoved) {
            world.violated(Invariant.TRUE_REMOVAL.violated(
                    replica.id() + " stops as if it were removed, but no correct peer says so"));
        }
    }

    /** The machines of the other replicas. */
    List<Peer> others() {
        return others;
    }

    private Peer self() {
        return new Peer.OfReplica(core.id());
    }

    /** In the configuration that it is in. */
    ReplicaId id() {
        return core.id();
    }

    private final class Watched implements ReplicaWatch.Driver {
        @Override
        public long now() {
            return world.now();
        }

        @Override
        public long nanoTime() {
            return process.nanoTime();
        }

        @Override
        public void show(Observation observation) {
            replica.show(observation);
        }

        @Override
        public void violated(Violation violation) {
            replica.health().violated(violation);
        }

        @Override
        public boolean isSplit(SequenceNumber at) {
            return world.isSplit(at);
        }

        @Override
        public Validation validateOwn(Bytes frame) {
            return world.validatedFrames().of(frame, self(), core.validator(), context);
        }

        @Override
        public boolean isDurable() {
            return replica.disk().isSynced("log-");
        }

        @Override
        public boolean isChange(RequestId request) {
            return world.changes().contains(request);
        }
    }
}
