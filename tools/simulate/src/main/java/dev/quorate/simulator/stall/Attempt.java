package dev.quorate.simulator.stall;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.journal.Journal;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Outbox;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SessionRun;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Tenures;
import dev.quorate.simulator.observation.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Plays one strategy against production's replicas, until the work is done or has stalled. No checker watches, which saves time. */
final class Attempt {
    private static final long MILLI = 1_000_000;
    private static final long STEP_NANOS = 50 * MILLI;
    private static final long FAST_LINK_NANOS = MILLI / 10;

    /** Work has stalled if no timeout grows for as long as it would take each replica to have this many tenures. */
    private static final int TENURES_EACH = 3;

    /**
     * How an attempt has ended.
     *
     * @param tenures how long the work waited, measured in tenures of the length that they had at the time
     * @param waited the same in virtual time
     * @param failure present if the work has stalled, or a replica has failed
     * @param history what the correct replicas have reported about views and state transfers
     * @param behaviour for each type of notice, how many replicas have reported it
     */
    record Outcome(
            double tenures,
            Duration waited,
            Optional<String> failure,
            List<SimEvent> history,
            Map<String, Integer> behaviour) {}

    private final Setup setup;
    private final World world;
    private final List<Liar> liars;
    private final Map<ReplicaId, Target> targets = new TreeMap<>();
    private final Map<ReplicaId, SimReplica> replicas = new TreeMap<>();
    private final List<OverdueTimer> services = new ArrayList<>();
    private final List<SimEvent> history = new ArrayList<>();
    private final SessionRun client;
    private Coalition coalition;
    private Strategy strategy = new Strategy(List.of(), 0);
    private long linkNanos = FAST_LINK_NANOS;
    private long attackNanos;
    private int results;
    private boolean hasNews;

    Attempt(Setup setup, CoreFactory cores) {
        this.setup = setup;

        world = new World(
                setup.seed(), setup.members(), new NodeTiming(0, 0, 0, 0), cores, this::newService, new Journal(1));
        liars = setup.liars().stream()
                .map(id -> new Liar(world, new ReplicaId(id)))
                .toList();
        coalition = new Coalition(world, setup, setup.members().config(), liars);
        client = new SessionRun(world, new ClientId(0), 1, (ticket, result) -> results += result.isPresent() ? 1 : 0);
        IntStream.range(0, setup.n())
                .filter(id -> !setup.liars().contains(id))
                .mapToObj(ReplicaId::new)
                .forEach(this::addReplica);
        world.network().intercept(this::deliver);
        world.journal().listen(this::onEvent);
    }

    private OverdueTimer newService() {
        OverdueTimer service = new OverdueTimer();
        services.add(service);
        return service;
    }

    private void addReplica(ReplicaId id) {
        SimReplica replica = new SimReplica(world, id, 0, config -> onEpoch(id, config), false);
        replicas.put(id, replica);
        targets.put(id, new Target(world, replica));
        world.network().attach(replica.peer(), replica);
        // Replicas that started together would tick together.
        world.scheduler().after(setup.seed().stream("start", id.value()).between(0, 2 * STEP_NANOS), replica::start);
    }

    Outcome play(Strategy attack) {
        serveFirstCall();
        strategy = attack;
        attackNanos = world.now();
        linkNanos = setup.linkMillis() * MILLI;
        targets.values().forEach(Target::startOver);
        if (!setup.waitsForTimer()) {
            client.invoke(2, Bytes.EMPTY);
        }

        double tenures = 0;
        double tenuresAtGrowth = 0;
        while (!isWorkDone() && replicaFailure().isEmpty()) {
            LongSummaryStatistics before = timeoutsNanos();
            step();
            // A tenure begins a round trip after the last one.
            tenures += (double) STEP_NANOS / (double) (tenureNanos(before.getMax()) + 2 * linkNanos);
            if (timeoutsNanos().getSum() > before.getSum()) {
                tenuresAtGrowth = tenures;
            } else if (tenures - tenuresAtGrowth > TENURES_EACH * setup.n()) {
                return outcome(tenures, Optional.of(describeStall()));
            }
        }
        return outcome(tenures, replicaFailure());
    }

    /** After {@code f} view changes or a renewal, a tenure may be long. */
    private long tenureNanos(long timeoutNanos) {
        boolean mayBeLong = !coalition.epoch().isFirst()
                || targets.values().stream().anyMatch(target -> target.view().number() >= liars.size());
        return Math.max(
                Tenures.SHORT_TIMEOUTS * timeoutNanos,
                mayBeLong ? Tenures.LONG_TIMEOUTS * Target.FIRST_TIMEOUT_NANOS : 0);
    }

    private Outcome outcome(double tenures, Optional<String> failure) {
        Map<String, Integer> behaviour = new TreeMap<>();
        targets.values()
                .forEach(target -> target.noticeTypes().forEach(type -> behaviour.merge(type, 1, Integer::sum)));
        return new Outcome(tenures, Duration.ofNanos(world.now() - attackNanos), failure, history, behaviour);
    }

    /** The liars order one call properly, which opens the session and may set the timer. */
    private void serveFirstCall() {
        await(() -> replicas.values().stream().allMatch(SimReplica::isUp));
        client.invoke(1, setup.waitsForTimer() ? OverdueTimer.SET : Bytes.EMPTY);
        await(coalition::hasRequest);
        strategy = new Strategy(List.of(Rule.always(Rule.Move.PROPOSAL_OF_WORK), Rule.always(Rule.Move.VOTES)), 0);
        await(() -> results == 1);
        coalition.forgetRequest();
    }

    private void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            step();
            if (!history.isEmpty() || world.now() > 10_000 * MILLI) {
                throw new IllegalStateException("the first call was not served in view 0: " + setup);
            }
        }
    }

    /** Liars never reply, so a call needs a quorum of correct replicas. A timer needs {@code f+1}. */
    private boolean isWorkDone() {
        return results == 2 || services.stream().filter(OverdueTimer::hasFired).count() > liars.size();
    }

    private Optional<String> replicaFailure() {
        return world.violation()
                .map(Violation::explanation)
                .or(() -> replicas.values().stream()
                        .filter(replica -> !replica.isUp())
                        .map(replica -> replica.id() + " has stopped")
                        .findFirst());
    }

    private LongSummaryStatistics timeoutsNanos() {
        return targets.values().stream().mapToLong(Target::longestTimeoutNanos).summaryStatistics();
    }

    private String describeStall() {
        return "no progress in %s s; the correct replicas are in views %s of %s, and their timeouts stay within %s ms"
                .formatted(
                        world.now() / (1000 * MILLI),
                        targets.values().stream()
                                .map(target -> target.view().number())
                                .toList(),
                        coalition.epoch(),
                        targets.values().stream()
                                .map(target -> target.longestTimeoutNanos() / MILLI)
                                .toList());
    }

    /** Lets a little time pass. The liars act at its start, and whenever they have learned something. */
    private void step() {
        long end = world.now() + STEP_NANOS;
        applyRules();
        while (world.scheduler().step(end)) {
            if (hasNews) {
                applyRules();
            }
        }
    }

    private void applyRules() {
        hasNews = false;
        List<Target> present = targets.values().stream()
                .filter(target -> target.isIn(coalition.epoch()))
                .toList();
        for (Target target : present) {
            target.compareWith(present);
            Rule.Role role = setup.roleOf(target.id(), target.view());
            for (Rule rule : strategy.rules()) {
                if (rule.roles().contains(role) && target.isPast(rule.trigger(), rule.delay())) {
                    coalition.play(rule.move(), target, strategy.paceMillis());
                }
            }
        }
    }

    /** The liars follow the first correct replica into an epoch. They overhear all that replicas send there, without delay. */
    private Outbox onEpoch(ReplicaId id, ClusterConfig config) {
        if (Epoch.isBefore(coalition.epoch().code(), config.epoch().code())) {
            coalition = new Coalition(world, setup, config, liars);
        }
        targets.get(id).startOver();
        Outbox direct = Outbox.direct(world.network(), new Peer.OfReplica(id));
        return (message, to) -> {
            hasNews |= config.epoch().code() == coalition.epoch().code() && coalition.hear(message);
            direct.send(message, to);
        };
    }

    private void onEvent(SimEvent event) {
        if (event instanceof SimEvent.Noticed noticed
                && targets.get(noticed.replica()).onNotice(noticed.notice())) {
            history.add(event);
            hasNews = true;
        }
    }

    /** No link loses or reorders anything, and only links between correct replicas can be slow. */
    private boolean deliver(Packet packet, Peer to) {
        long sentAt = world.now();
        if (!(to instanceof Peer.OfReplica receiver)) {
            world.scheduler().after(FAST_LINK_NANOS, () -> client.receive(packet));
        } else if (replicas.containsKey(receiver.id())) {
            boolean isSlow = packet.from() instanceof Peer.OfReplica sender
                    && replicas.containsKey(sender.id())
                    && (setup.distant().contains(sender.id().value())
                            || setup.distant().contains(receiver.id().value()));
            world.scheduler()
                    .after(
                            isSlow ? linkNanos : FAST_LINK_NANOS,
                            () -> replicas.get(receiver.id()).receive(packet, sentAt));
        }
        return true;
    }
}
