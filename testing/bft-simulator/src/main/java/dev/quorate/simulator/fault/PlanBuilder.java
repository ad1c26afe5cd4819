package dev.quorate.simulator.fault;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.client.ClientPlan;
import dev.quorate.simulator.observation.NodeTiming;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A {@link RunPlan} while its features add to it. */
final class PlanBuilder {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    /** A feature that finds nothing to act on removes itself, so that a plan names only what it has. */
    final Set<Feature> features;

    final Versions versions;
    final Protocol protocol;
    final int f;
    /** The first members. */
    final List<Peer> replicas;

    final List<ClientPlan> clients = new ArrayList<>();
    final List<FaultyReplica> faulty = new ArrayList<>();
    final List<Fault> faults = new ArrayList<>();
    final List<PlannedChange> changes = new ArrayList<>();
    final List<Double> clockRates;
    Limits limits = Limits.defaults();
    NodeTiming timing = NodeTiming.usual();
    LinkConditions conditions = LinkConditions.timely();
    LinkConditions healed = LinkConditions.timely();
    int faultyClients;
    long maxStartNanos;
    long phaseNanos;
    int stateParts;
    int maxPaddingBytes;
    boolean hastyOperator;

    PlanBuilder(Set<Feature> features, Versions versions, Protocol protocol, int n) {
        this.features = features;
        this.versions = versions;
        this.protocol = protocol;
        this.f = protocol.maxFaulty(n);
        this.replicas = machines(n);
        this.clockRates = new ArrayList<>(Collections.nCopies(n, 1.0));
    }

    RunPlan build(String signatureScheme, ServicePlan service) {
        changes.sort(Comparator.comparingLong(PlannedChange::atNanos));
        return new RunPlan(
                features,
                versions,
                protocol,
                signatureScheme,
                replicas.size(),
                limits,
                timing,
                conditions,
                healed,
                clients,
                clients.size(),
                faultyClients,
                faultyClients,
                faulty,
                faults,
                clockRates,
                maxStartNanos,
                phaseNanos,
                stateParts,
                service,
                changes,
                hastyOperator);
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    void limit(Limit limit, int value) {
        limits = limits.with(limit, value);
    }

    void add(Fault.Kind kind, long atNanos, long durationNanos, List<Peer> group, int strength) {
        faults.add(new Fault(faults.size(), kind, atNanos, durationNanos, group, strength));
    }

    /** Adds a fault that often begins early, and may last for the rest of the fault phase. */
    void addLong(Fault.Kind kind, List<Peer> group, int strength, Randomness random) {
        add(
                kind,
                random.between(0, random.chance(0.5) ? phaseNanos / 4 : phaseNanos),
                random.skewed(50 * MILLI, 2 * phaseNanos),
                group,
                strength);
    }

    /** Adds a short fault that hits the member of the group which reaches a moment. */
    void addAt(
            Trigger.Moment moment, int occurrence, Fault.Kind kind, List<Peer> group, int strength, Randomness random) {
        long delay = random.chance(0.5) ? 0 : random.skewed(MILLI / 100, 10 * MILLI);
        Optional<Trigger> trigger = Optional.of(new Trigger(moment, occurrence, delay, true));
        faults.add(new Fault(faults.size(), kind, 0, random.skewed(2 * MILLI, SECOND), group, strength, trigger));
    }

    /** Gives each liar one more kind of lie, with the weight of that kind. */
    void addLie(ByzantineKind kind, Randomness random) {
        faulty.replaceAll(replica -> random.chance(kind.weight()) ? replica.alsoLying(kind) : replica);
    }

    /** The first members, and then the spares. */
    List<Peer> machines() {
        return machines(replicas.size()
                + changes.stream().mapToInt(PlannedChange::spares).sum());
    }

    private static List<Peer> machines(int count) {
        return IntStream.range(0, count)
                .<Peer>mapToObj(id -> new Peer.OfReplica(new ReplicaId(id)))
                .toList();
    }

    static List<Peer> firstClients(int count) {
        return IntStream.range(0, count)
                .<Peer>mapToObj(id -> new Peer.OfClient(new ClientId(id)))
                .toList();
    }

    /** One replica or more, and often the first primary. */
    List<Peer> someReplicas(Randomness random) {
        return random.chance(0.3)
                ? replicas.subList(0, 1)
                : random.shuffled(replicas).subList(0, random.chance(0.5) ? 1 : random.between(1, replicas.size()));
    }

    List<Peer> allOrSomeReplicas(Randomness random) {
        return random.chance(0.6) ? replicas : someReplicas(random);
    }

    List<Peer> faultyThat(Predicate<FaultyReplica.Nature> fits) {
        return faulty.stream()
                .filter(replica -> fits.test(replica.nature()))
                .<Peer>map(replica -> new Peer.OfReplica(replica.id()))
                .toList();
    }

    List<Peer> correctReplicas() {
        List<Peer> correct = new ArrayList<>(replicas);
        correct.removeAll(faultyThat(nature -> true));
        return correct;
    }

    /**
     * Chooses a replica that follows the protocol and counts among the f, so that the others remain a working quorum. If liars and wrong
     * clocks have used up all f, the plan loses the feature instead.
     */
    Optional<Peer> victimOf(Feature feature, Randomness random) {
        List<Peer> correct = correctReplicas();
        long wrongClocks = correct.stream()
                .filter(one -> faults.stream().anyMatch(fault -> fault.isWrongClockOf(one)))
                .count();
        if (faulty.size() + wrongClocks < f) {
            Peer.OfReplica chosen = (Peer.OfReplica) (random.chance(0.3) ? correct.get(0) : random.pick(correct));
            faulty.add(new FaultyReplica(chosen.id(), FaultyReplica.Nature.UNRELIABLE, List.of()));
            return Optional.of(chosen);
        }
        List<Peer> honest = faultyThat(nature -> !nature.lies());
        if (honest.isEmpty()) {
            features.remove(feature);
            return Optional.empty();
        }
        return Optional.of(random.pick(honest));
    }
}
