package dev.quorate.simulator.fault;

import static dev.quorate.simulator.fault.PlanBuilder.MILLI;

import dev.quorate.core.Protocol;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.fault.Trigger.Moment;
import dev.quorate.simulator.kernel.Randomness;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Draws the faults that begin at a protocol event. They are short, so they may also strike after the others have healed. */
final class TriggeredFaults {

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

    private final PlanBuilder plan;
    private final Randomness random;
    private final List<Peer> forgetful;

    private TriggeredFaults(PlanBuilder plan, Randomness random) {
        this.plan = plan;
        this.random = random;
        this.forgetful = plan.faultyThat(FaultyReplica.Nature::forgets);
    }

    static void draw(PlanBuilder plan, Randomness random) {
        TriggeredFaults faults = new TriggeredFaults(plan, random);
        for (int count = random.between(1, 6); count > 0; count--) {
            plan.faults.add(faults.fault(plan.faults.size()));
        }
    }

    private boolean mayCome(Moment moment) {
        return switch (moment) {
            case SENDS_ACCEPT -> plan.protocol == Protocol.MINBFT;
            case SENDS_REJOIN, EXECUTES_REJOIN -> !forgetful.isEmpty();
            case SENDS_HANDOVER, ENTERS_EPOCH -> !forgetful.isEmpty() || plan.has(Feature.CHANGES);
            case NOTICES_DIVERGENCE -> plan.has(Feature.DIVERGENCE);
            case STORES_MAP, IMPORTS_NODES, COMPLETES_IMPORT, NOTICES_DAMAGE -> false; // MapFaults draws these.
            default -> true;
        };
    }

    private Fault fault(int index) {
        Fault.Kind kind = random.pick(KINDS.stream()
                .filter(one -> !one.loses() || !forgetful.isEmpty())
                .toList());
        Moment moment =
                random.pick(Stream.of(Moment.values()).filter(this::mayCome).toList());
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
            return plan.machines();
        }
        List<Peer> replicas = plan.replicas;
        boolean hitsAll = !kind.isOfNetwork() && random.chance(0.5);
        return hitsAll ? replicas : random.shuffled(replicas).subList(0, random.between(1, replicas.size()));
    }
}
