package dev.quorate.simulator.fault;

import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.fault.Trigger.Moment;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Draws the faults that begin at a protocol event. They are short, so they may also strike after the others have healed. */
final class TriggeredFaults {
    private static final long MILLI = 1_000_000;

    /** These happen all the time, so a trigger also waits for later ones. */
    private static final List<Moment> FREQUENT = List.of(
            Moment.SENDS_PROPOSAL, Moment.SENDS_COMMIT, Moment.COMMITS, Moment.SENDS_CHECKPOINT, Moment.MOVES_WINDOW);

    private static final List<Fault.Kind> KINDS = List.of(
            Fault.Kind.CRASH,
            Fault.Kind.CRASH,
            Fault.Kind.POWER_FAILURE,
            Fault.Kind.POWER_FAILURE,
            Fault.Kind.TORN_WRITE,
            Fault.Kind.PAUSE,
            Fault.Kind.PARTITION,
            Fault.Kind.PARTITION,
            Fault.Kind.HOLD,
            Fault.Kind.DEAFEN,
            Fault.Kind.CRASH_WITHOUT_DISK);

    private final Randomness random;
    private final List<Peer> replicas;
    private final List<Peer> withSpares = new ArrayList<>();
    private final List<Peer> forgetful;
    private final List<Moment> moments;

    private TriggeredFaults(Seed seed, RunPlan plan, List<Fault> others) {
        this.random = seed.stream("swarm: triggered faults");
        for (int i = 0; i < plan.replicas() + plan.spares(); i++) {
            withSpares.add(new Peer.OfReplica(new ReplicaId(i)));
        }
        this.replicas = withSpares.subList(0, plan.replicas());
        this.forgetful = plan.faulty().stream()
                .filter(replica -> replica.nature().forgets())
                .<Peer>map(replica -> new Peer.OfReplica(replica.id()))
                .toList();
        this.moments = Stream.of(Moment.values())
                .filter(moment -> mayCome(moment, plan, others))
                .toList();
    }

    /** The triggered faults of a run, numbered after the {@code others}. */
    static List<Fault> draw(Seed seed, RunPlan plan, List<Fault> others) {
        return new TriggeredFaults(seed, plan, others).draw(others.size());
    }

    private boolean mayCome(Moment moment, RunPlan plan, List<Fault> others) {
        return switch (moment) {
            case SENDS_ACCEPT -> plan.protocol() == Protocol.MINBFT;
            case SENDS_REJOIN, EXECUTES_REJOIN -> !forgetful.isEmpty();
            case SENDS_HANDOVER, ENTERS_EPOCH ->
                !forgetful.isEmpty() || !plan.changes().isEmpty();
            case NOTICES_DIVERGENCE -> others.stream().anyMatch(fault -> fault.kind() == Fault.Kind.DIVERGENCE);
            case STORES_MAP, IMPORTS_NODES, NOTICES_DAMAGE -> false; // MapRuns draws these.
            default -> true;
        };
    }

    private List<Fault> draw(int firstIndex) {
        List<Fault> faults = new ArrayList<>();
        for (int count = random.chance(0.45) ? random.between(1, 6) : 0; count > 0; count--) {
            faults.add(fault(firstIndex + faults.size()));
        }
        return faults;
    }

    private Fault fault(int index) {
        Fault.Kind kind = random.pick(KINDS.stream()
                .filter(one -> !one.loses() || !forgetful.isEmpty())
                .toList());
        Moment moment = random.pick(moments);
        Trigger trigger = new Trigger(
                moment,
                (int) random.skewed(1, FREQUENT.contains(moment) ? 60 : 6),
                random.chance(0.5) ? 0 : random.skewed(MILLI / 100, 30 * MILLI),
                random.chance(0.6));
        int strength = kind == Fault.Kind.TORN_WRITE || kind == Fault.Kind.POWER_FAILURE ? random.below(6) : 0;
        long duration = random.skewed(2 * MILLI, 1_500 * MILLI);
        return new Fault(index, kind, 0, duration, group(kind, trigger), strength, Optional.of(trigger));
    }

    private List<Peer> group(Fault.Kind kind, Trigger trigger) {
        if (kind.loses()) {
            return forgetful;
        } else if (trigger.hitsOnlySubject()) {
            return withSpares;
        }
        boolean hitsAll = !kind.isOfNetwork() && random.chance(0.5);
        return hitsAll ? replicas : random.shuffled(replicas).subList(0, random.between(1, replicas.size()));
    }
}
