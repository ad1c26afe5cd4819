package dev.quorate.simulator.fault;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.NodeTiming;
import dev.quorate.simulator.node.client.ClientPlan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Draws the runs in which faulty members try to keep correct clients waiting, without giving themselves away. Such a run has short
 * timeouts, and clients that never give up.
 */
public final class SlowdownRuns {
    private static final long MILLI = 1_000_000;
    private static final double SHARE_OF_RUNS = 0.05;

    /** Larger clusters cost too much. */
    private static final int MAX_REPLICAS = 7;

    private static final int MAX_REPLICAS_FOR_TIME = 5;

    /** The fewest status intervals in a timeout with which {@code keeps-tenure} judges. Outlasting more takes more padding. */
    private static final int TICKS_FOR_TIME = 5;

    /** A phase of stalls lasts for so many view timeouts, which is several tenures. */
    private static final int TIMEOUTS_WITH_STALLS = 30;

    private static final int OPERATIONS_DURING_STALLS = 60;

    /** In the order in which messages pass through them. */
    private static final List<Choice> CHOICES = List.of(
            new Choice(0.2, ByzantineKind.REJOINS, ByzantineKind.REJOINS_TO_LEAD),
            new Choice(
                    0.35,
                    ByzantineKind.IGNORES_CLIENTS,
                    ByzantineKind.DELAYS_REQUESTS,
                    ByzantineKind.TRICKLES_REQUESTS),
            new Choice(0.2, ByzantineKind.ORDERS_NULL_BATCHES),
            new Choice(0.1, ByzantineKind.KEEPS_ASKING),
            new Choice(0.25, ByzantineKind.SPOILS_CERTIFICATES),
            new Choice(0.5, ByzantineKind.FAVOURS_SOME),
            new Choice(0.25, ByzantineKind.REPLAYS_IN_BURSTS),
            new Choice(0.25, ByzantineKind.FALLS_SILENT));

    /** The choices of liars that {@linkplain #playsForTime play for time}. */
    private static final List<Choice> FOR_TIME = List.of(
            new Choice(0.3, ByzantineKind.REJOINS),
            new Choice(0.35, ByzantineKind.HURRIES_IN_EVERY_TURN),
            new Choice(0.3, ByzantineKind.KEEPS_ASKING),
            new Choice(0.2, ByzantineKind.REPLAYS_IN_BURSTS));

    private static final List<Choice> FOR_TIME_IN_MINBFT = List.of(
            new Choice(0.6, ByzantineKind.PADS_BEFORE_VIEW_CHANGE, ByzantineKind.PADS_BEFORE_VOTES),
            new Choice(0.35, ByzantineKind.REPLAYS_BEGINS));

    /** What happens besides the liars. */
    private enum Faults {
        /** Nothing, so that nothing else replaces a faulty primary. */
        NONE,
        /** The faults that the seed has drawn for the network and the machines. */
        DRAWN,
        /** The USIG of a correct replica stalls for many timeouts, while a faulty client has the views change. */
        STALLS
    }

    private final Seed seed;
    private final RunPlan plan;
    private final Randomness random;
    private final Faults faults;
    private final int timeoutMillis;
    private final boolean playsForTime;
    private final boolean hasSlowSnapshots;

    private SlowdownRuns(Seed seed, RunPlan plan) {
        this.seed = seed;
        this.plan = plan;
        this.playsForTime = playsForTime(seed);
        this.random = seed.stream(playsForTime ? "swarm: playing for time" : "swarm: slowdowns");
        boolean stalls = !playsForTime && plan.protocol() == Protocol.MINBFT && random.chance(0.3);
        this.faults = stalls ? Faults.STALLS : playsForTime || random.chance(0.7) ? Faults.NONE : Faults.DRAWN;
        this.timeoutMillis = random.pick(List.of(100, 200));
        this.hasSlowSnapshots = playsForTime && random.chance(0.35);
    }

    /** Whether this seed has slowdowns although nobody has asked for them. */
    public static boolean isDrawn(Seed seed, RunPlan plan) {
        // A second liar makes such a run several times as expensive.
        double share = plan.protocol().maxFaulty(plan.replicas()) > 1 ? SHARE_OF_RUNS / 3 : SHARE_OF_RUNS;
        boolean forTime = playsForTime(seed)
                && plan.replicas() <= MAX_REPLICAS_FOR_TIME
                && seed.stream("swarm: runs that play for time").chance(share);
        return (forTime || hasPlainSlowdowns(seed))
                && plan.replicas() <= MAX_REPLICAS
                && !Strategies.add(seed, plan).hasStrategies();
    }

    private static boolean hasPlainSlowdowns(Seed seed) {
        return seed.stream("swarm: runs with slowdowns").chance(SHARE_OF_RUNS);
    }

    /**
     * Whether the slowdowns of this seed, if it has any, aim at correct primaries. Faulty members then pad, flood, replay and force snapshots
     * until each replica could have had its tenure, and nothing else goes wrong.
     */
    public static boolean playsForTime(Seed seed) {
        // The stream with this index leaves the regression seeds of other slowdowns as they are.

        return !hasPlainSlowdowns(seed)
                && seed.stream("swarm: liars play for time", 680).chance(0.35);
    }

    /** The plan of the {@link Swarm} with the slowdowns of this seed. A cluster that tolerates no fault gets none. */
    public static RunPlan add(Seed seed, RunPlan plan) {
        return plan.protocol().maxFaulty(plan.replicas()) == 0 ? plan : new SlowdownRuns(seed, plan).draw();
    }

    private RunPlan draw() {
        List<FaultyReplica> liars = Strategies.liars(plan, random, this::kinds);
        // Any other session would give the replicas another request to time, and so could end a wait by chance.
        int clients = random.chance(0.6) ? 1 : plan.clients().size();
        int faultyClients = faults == Faults.STALLS || playsForTime || random.chance(0.25) ? 1 : 0;
        long faultPhase =
                switch (faults) {
                    case NONE -> 0;
                    case DRAWN -> plan.faultPhaseNanos();
                    case STALLS -> MILLI * timeoutMillis * TIMEOUTS_WITH_STALLS;
                };
        return plan.with(draft -> {
            draft.limits = limits();
            draft.timing = NodeTiming.usual()
                    .withSlowSnapshots(
                            hasSlowSnapshots ? random.between(MILLI * timeoutMillis, 4 * MILLI * timeoutMillis) : 0);
            draft.conditions = faults == Faults.DRAWN ? plan.conditions() : LinkConditions.timely();
            draft.healed = LinkConditions.timely();
            draft.clients = plan.clients().stream()
                    .map(client -> client(client, faultPhase))
                    .toList();
            draft.activeClients = clients;
            draft.byzantineClients = Math.max(plan.byzantineClients(), faultyClients);
            draft.activeByzantineClients = faultyClients;
            draft.faulty = liars;
            draft.faults = faults(liars, faultPhase);
            draft.maxStartNanos = faults == Faults.DRAWN ? plan.maxStartNanos() : 0;
            draft.faultPhaseNanos = faultPhase;
            draft.stateParts = 0;
            draft.clockRates = playsForTime ? Collections.nCopies(plan.replicas(), 1.0) : plan.clockRates();
        });
    }

    /** A stall does harm only once the others need that replica again. */
    private List<ByzantineKind> kinds() {
        if (playsForTime) {
            List<Choice> choices = new ArrayList<>(FOR_TIME);
            choices.addAll(plan.protocol() == Protocol.MINBFT ? FOR_TIME_IN_MINBFT : List.of());
            return Choice.draw(choices, random, ByzantineKind::isSlowdown);
        }
        return faults == Faults.STALLS && random.chance(0.6)
                ? List.of(ByzantineKind.FALLS_SILENT)
                : Choice.draw(CHOICES, random, ByzantineKind::isSlowdown);
    }

    private Limits limits() {
        Randomness own = seed.stream("swarm: limits of runs with slowdowns");
        int interval =
                own.pick(hasSlowSnapshots ? List.of(16, 32) : playsForTime ? List.of(4, 8) : List.of(1, 1, 2, 4));
        return plan.limits()
                .with(Limit.CHECKPOINT_INTERVAL, interval)
                .with(Limit.WINDOW, interval * own.between(2, interval >= 4 ? 2 : 4))
                .with(Limit.STATUS_INTERVAL, playsForTime ? timeoutMillis / TICKS_FOR_TIME : own.pick(List.of(20, 50)))
                .with(Limit.IDLE_STATUS_INTERVAL, timeoutMillis)
                .with(Limit.VIEW_TIMEOUT, timeoutMillis)
                .with(Limit.CLIENT_RETRY, timeoutMillis / 2)
                .with(Limit.CLIENT_TIMEOUT, Limit.CLIENT_TIMEOUT.max());
    }

    private ClientPlan client(ClientPlan drawn, long faultPhase) {
        boolean lasts = faults == Faults.STALLS;
        return new ClientPlan(
                lasts ? OPERATIONS_DURING_STALLS : drawn.operations(),
                drawn.operationsPerSession(),
                1,
                random.chance(0.6) ? 1 : drawn.pipeline(),
                lasts ? 2 * faultPhase / OPERATIONS_DURING_STALLS : random.skewed(MILLI, 20 * MILLI),
                0,
                false,
                random.chance(0.5));
    }

    private List<Fault> faults(List<FaultyReplica> liars, long faultPhase) {
        if (faults != Faults.STALLS) {
            return faults == Faults.DRAWN ? Strategies.harmlessFaults(plan) : List.of();
        }
        List<Peer> correct = new ArrayList<>(plan.machines().subList(0, plan.replicas()));
        liars.forEach(liar -> correct.remove(new Peer.OfReplica(liar.id())));
        return List.of(new Fault(
                0,
                Fault.Kind.STALLED_USIG,
                random.between(0, faultPhase / 2),
                random.between(faultPhase / 4, faultPhase),
                List.of(random.pick(correct)),
                0));
    }
}
