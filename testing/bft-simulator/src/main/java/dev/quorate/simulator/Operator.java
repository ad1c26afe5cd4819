package dev.quorate.simulator;

import dev.quorate.core.Administrators;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.simulator.fault.PlannedChange;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SessionRun;
import dev.quorate.simulator.observation.Invariant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Changes the configuration of a run's cluster, one change after the other, and starts the replicas and clients that join. */
final class Operator implements SimNetwork.Node {
    private static final long ASK_AGAIN_NANOS = 500_000_000;
    /** Where a call takes longer than that, the copies of a change would pile up, and never let the cluster become idle. */
    private static final int MOST_OPEN = 16;

    private final World world;
    private final Keyring keyring;
    private final ClientId id;
    private final SessionRun driver;
    private final Machines machines;
    private final boolean hasty;

    /** Whether its client waits for each change. Otherwise the client only orders it, and may miss every HANDOVER. */
    private final boolean waits;

    private final Deque<PlannedChange> waiting = new ArrayDeque<>();
    /** The machine of the replica that joins next. */
    private int spare;
    /** The client that is admitted next. */
    private int newClient;

    private long lastTicket;
    private long endedTickets;

    /** The changes that its client waits for, by ticket. */
    private final Map<Long, ClusterConfig> awaited = new TreeMap<>();
    /** What it does when it hears of another epoch, or after a while. */
    private Runnable onNews = () -> {};

    private Scheduler.Cancellable askingAgain = () -> {};

    /** What the changes are about. */
    interface Machines {
        /** Whether the run can go on with a configuration, faulty as its replicas are. */
        boolean tolerate(ClusterConfig next);

        /** That is in effect now. */
        void enter(ClusterConfig config);

        /** Starts a spare replica, by the number of its machine, with a configuration. */
        void startReplica(int machine, ClusterConfig config);

        /** Starts a client that was admitted. */
        void startClient(ClientId client, ClusterConfig config);
    }

    /**
     * An operator that has everybody's keys. The clients that it admits have the ids after its own.
     *
     * @param firstSpare the machine of the first replica that joins
     * @param hasty whether it goes on as soon as it hears of another epoch
     */
    Operator(World world, Keyring keyring, ClientId id, int firstSpare, Machines machines, boolean hasty) {
        this.hasty = hasty;
        this.waits = world.seed().stream("swarm: operator waits").fraction() >= 0.5;
        this.world = world;
        this.keyring = keyring;
        this.id = id;
        this.spare = firstSpare;
        this.newClient = id.value() + 1;
        this.machines = machines;
        this.driver = new SessionRun(world, id, 1, this::ended);
    }

    private void ended(long ticket, Optional<Result> result) {
        endedTickets++;
        ClusterConfig wanted = awaited.remove(ticket);
        if (waits
                && result.filter(answer -> answer.outcome() == Result.Outcome.OK)
                        .isPresent()
                && wanted.epoch().number() != config().epoch().number()) {
            world.violated(Invariant.EPOCHS.violated(id + " is told in " + config().epoch()
                    + " that its reconfiguration to " + wanted.epoch() + " is in effect"));
        }
    }

    private void requireDecidedChangesEnded() {
        if (awaited.values().stream()
                .anyMatch(wanted -> wanted.epoch().number() <= config().epoch().number())) {
            world.violated(Invariant.LIVENESS.violated(
                    id + " is in " + config().epoch() + ", and still waits for a change of an earlier one"));
        }
    }

    ClientId id() {
        return id;
    }

    Peer peer() {
        return new Peer.OfClient(id);
    }

    /** The configuration in effect, as far as it knows. */
    ClusterConfig config() {
        return driver.config();
    }

    /** Whether it has nothing to do any more. */
    boolean isDone() {
        return waiting.isEmpty();
    }

    int changesLeft() {
        return waiting.size();
    }

    /** The replicas whose counters keep it from asking for its next change. */
    List<ReplicaId> heldUpBy() {
        return isDone() ? List.of() : countersInUse(config(), waiting.peek());
    }

    void start(List<PlannedChange> changes) {
        waiting.addAll(changes);
        next();
    }

    private void next() {
        if (!waiting.isEmpty()) {
            long in = Math.max(0, waiting.peek().atNanos() - world.now());
            world.scheduler().after(in, () -> ask(driver.config(), Optional.empty()));
        }
    }

    /**
     * Asks until the change is in effect, or cannot be any more.
     *
     * @param wanted what was asked for in the epoch of {@code before}
     */
    private void ask(ClusterConfig before, Optional<ClusterConfig> wanted) {
        onNews = () -> {};
        boolean isNew = !before.epoch().equals(driver.config().epoch());
        if (isNew && wanted.filter(this::isInForce).isEmpty()) {
            ask(driver.config(), Optional.empty()); // The epoch has ended for another reason.
            return;
        }
        if (isNew) {
            finish(waiting.remove());
            next();
            return;
        }
        if (!countersInUse(before, waiting.peek()).isEmpty()) {
            // The counters may be in use because the change is in effect, and every HANDOVER was lost.
            wanted.ifPresent(next -> send(before, next));
            askAgain(before, wanted);
            return;
        }
        try {
            ClusterConfig next =
                    new ChangeDraft(world, keyring, before, waiting.peek(), waiting.size(), spare, newClient).next();
            if (!machines.tolerate(next)) {
                throw new IllegalArgumentException("nothing that the run can go on with");
            }
            send(before, next);
            askAgain(before, Optional.of(next));
        } catch (IllegalArgumentException e) {
            world.coverage().count("configuration: a change is not possible");
            waiting.remove();
            next();
        }
    }

    private void send(ClusterConfig before, ClusterConfig next) {
        if (lastTicket - endedTickets >= MOST_OPEN) {
            return;
        }
        lastTicket++;
        SignedChange change = SignedChange.of(before, next, administrators(before));
        if (waits) {
            awaited.put(lastTicket, next);
            driver.awaitChange(lastTicket, change);
        } else {
            driver.change(lastTicket, change.encode());
        }
    }

    private void askAgain(ClusterConfig before, Optional<ClusterConfig> wanted) {
        onNews = () -> ask(before, wanted);
        askingAgain = world.scheduler().after(ASK_AGAIN_NANOS, onNews);
    }

    private void finish(PlannedChange done) {
        String kind = done.kinds().size() == 1 ? done.kinds().get(0).toString() : "several at once";
        world.note("configuration changes: " + kind, "operator", "has changed the configuration: " + done);
        for (int i = 0; i < done.spares(); i++) {
            machines.startReplica(spare++, driver.config());
        }
        for (int i = 0; i < done.newClients(); i++) {
            machines.startClient(new ClientId(newClient++), driver.config());
        }
    }

    /** A replica that is behind may still use its old counter. {@code kv protocol} waits for it, too. */
    private List<ReplicaId> countersInUse(ClusterConfig inForce, PlannedChange planned) {
        if (!planned.has(PlannedChange.Kind.PROTOCOL) || inForce.protocol() != Protocol.PBFT) {
            return List.of();
        }
        return inForce.replicas().stream()
                .map(replica -> new ReplicaId(ChangeDraft.machineOf(replica)))
                .filter(world.usigs()::isInUse)
                .toList();
    }

    private boolean isInForce(ClusterConfig wanted) {
        ClusterConfig now = driver.config();
        return now.replicas().equals(wanted.replicas())
                && now.clients().equals(wanted.clients())
                && now.limits().equals(wanted.limits())
                && now.administrators().equals(wanted.administrators())
                && now.versions().equals(wanted.versions())
                && now.protocol() == wanted.protocol();
    }

    /** As many as have to sign; in a cluster without administrators all replicas. */
    private List<Identity> administrators(ClusterConfig inForce) {
        Administrators administrators = inForce.administrators();
        if (administrators.keys().isEmpty()) {
            return inForce.replicas().stream()
                    .map(replica -> world.members().replicas().get(ChangeDraft.machineOf(replica)))
                    .map(first -> keyring.in(inForce, first))
                    .toList();
        }
        int unused = administrators.keys().size() - administrators.threshold();
        return administrators.keys().stream()
                .skip(lastTicket % (unused + 1))
                .limit(administrators.threshold())
                .map(keyring::administrator)
                .toList();
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        if (driver.receive(packet) instanceof Validation.Accepted accepted
                && accepted.message().message() instanceof Handover) {
            requireDecidedChangesEnded();
            machines.enter(driver.config());
            if (hasty) {
                askingAgain.cancel();
                onNews.run();
            }
        }
    }
}
