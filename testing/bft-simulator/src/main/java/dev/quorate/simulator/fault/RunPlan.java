package dev.quorate.simulator.fault;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.client.ClientPlan;
import dev.quorate.simulator.observation.NodeTiming;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Everything about a run that is decided before it begins.
 *
 * @param features those that the seed has drawn, or that were forced
 * @param versions with which the cluster begins
 * @param replicas how many
 * @param limits of the cluster's configuration; small, so that a short run meets them
 * @param conditions of the network until the faults heal
 * @param healed of the network afterwards
 * @param clients the correct clients, which have the first ids
 * @param activeClients how many of them do anything: fewer than there are in a run that was made smaller
 * @param byzantineClients how many more clients there are, all faulty
 * @param activeByzantineClients how many of them do anything
 * @param faulty the replicas that count among the {@code f}
 * @param faults of the network and of replicas that do nothing wrong on purpose
 * @param clockRates of each replica's timers
 * @param maxStartNanos how long after the first the last replica starts
 * @param faultPhaseNanos after how long the faults heal
 * @param stateParts of how many parts the replicas' states consist besides what the service keeps, so that fetching one takes
 *     long; 0 in most runs
 * @param changes while it runs; none in most runs
 * @param hastyOperator whether one change follows the other at once, if it is time for it, and not only after a break.
 *     Such an operator also hands the new configuration to some replicas
 */
public record RunPlan(
        Set<Feature> features,
        Versions versions,
        Protocol protocol,
        String signatureScheme,
        int replicas,
        Limits limits,
        NodeTiming timing,
        LinkConditions conditions,
        LinkConditions healed,
        List<ClientPlan> clients,
        int activeClients,
        int byzantineClients,
        int activeByzantineClients,
        List<FaultyReplica> faulty,
        List<Fault> faults,
        List<Double> clockRates,
        long maxStartNanos,
        long faultPhaseNanos,
        int stateParts,
        ServicePlan service,

        List<PlannedChange> changes,
        boolean hastyOperator) {
    public RunPlan {
        features = Collections.unmodifiableSet(new TreeSet<>(features));
        clients = List.copyOf(clients);
        faulty = List.copyOf(faulty);
        faults = List.copyOf(faults);
        clockRates = List.copyOf(clockRates);
        changes = List.copyOf(changes);
    }

    /** The parts that may differ in a copy of a plan. */
    public final class Draft {
        public Limits limits = limits();
        public NodeTiming timing = timing();
        public LinkConditions conditions = conditions();
        public LinkConditions healed = healed();
        public List<ClientPlan> clients = clients();
        public int activeClients = activeClients();
        public int byzantineClients = byzantineClients();
        public int activeByzantineClients = activeByzantineClients();
        public List<FaultyReplica> faulty = faulty();
        public List<Fault> faults = faults();
        public List<Double> clockRates = clockRates();
        public long maxStartNanos = maxStartNanos();
        public long faultPhaseNanos = faultPhaseNanos();
        public int stateParts = stateParts();
        public ServicePlan service = service();
        public List<PlannedChange> changes = changes();

        private Draft() {}
    }

    /** A copy with what {@code edit} sets. */
    public RunPlan with(Consumer<Draft> edit) {
        Draft draft = new Draft();
        edit.accept(draft);
        return new RunPlan(
                features,
                versions,
                protocol,
                signatureScheme,
                replicas,
                draft.limits,
                draft.timing,
                draft.conditions,
                draft.healed,
                draft.clients,
                draft.activeClients,
                draft.byzantineClients,
                draft.activeByzantineClients,
                draft.faulty,
                draft.faults,
                draft.clockRates,
                draft.maxStartNanos,
                draft.faultPhaseNanos,
                draft.stateParts,
                draft.service,
                draft.changes,
                hastyOperator);
    }

    public boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** Whether the cluster is configured for fast reads, and clients use them. */
    public boolean fastReads() {
        return has(Feature.FAST_READS);
    }

    /** Whether a change raises the level or the version of the service. */
    public boolean raisesVersions() {
        return changes.stream().anyMatch(change -> change.has(PlannedChange.Kind.VERSION));
    }

    /** Whether the clock of this machine is wrong at any time. */
    public boolean hasWrongClock(Peer machine) {
        return faults.stream().anyMatch(fault -> fault.isWrongClockOf(machine));
    }

    /** Whether a fault of this machine, or of one of its links, never heals. */
    public boolean staysImpaired(Peer machine) {
        return faults.stream()
                .anyMatch(fault -> fault.impairsForEver() && fault.group().contains(machine));
    }

    /** How many replicas there are that are no members at first. */
    public int spares() {
        return changes.stream().mapToInt(PlannedChange::spares).sum();
    }

    /** How many clients there are that are not admitted at first. */
    public int newClients() {
        return changes.stream().mapToInt(PlannedChange::newClients).sum();
    }

    /** Whether faulty clients send large requests, and a faulty primary proposes them, to fill the replicas' memory. */
    public boolean hasLargeRequests() {
        return limits.get(Limit.WINDOW_BYTES) < Limit.WINDOW_BYTES.defaultValue();
    }

    /** Whether calls exceed their budgets, so that results depend on all that is in the map. */
    public boolean hasTightBudgets() {
        return has(Feature.CALL_BUDGETS);
    }

    /** Whether a faulty replica follows a strategy. Without slowdowns, such a run goes on under sustained load. */
    public boolean hasStrategies() {
        return faulty.stream().flatMap(replica -> replica.kinds().stream()).anyMatch(ByzantineKind::isStrategy);
    }

    /** Whether a faulty replica tries to keep correct clients waiting. */
    public boolean hasSlowdowns() {
        return faulty.stream().flatMap(replica -> replica.kinds().stream()).anyMatch(ByzantineKind::isSlowdown);
    }

    /** Whether faulty members try to cost correct primaries their tenures. */
    public boolean playsForTime() {
        return hasSlowdowns() && has(Feature.PLAYING_FOR_TIME);
    }

    /** The plan in words, one line for each thing. */
    public List<String> words() {
        List<String> words = new ArrayList<>();
        words.add(String.format(
                Locale.ROOT,
                "%d replicas of %s, %d of %d clients and %d of %d faulty clients; faults until %.3f s",
                replicas,
                protocol.configName(),
                activeClients,
                clients.size(),
                activeByzantineClients,
                byzantineClients,
                faultPhaseNanos / 1e9));
        words.add("at level " + versions.level() + ", with " + Feature.labels(features));
        words.add(limits.toString());
        if (stateParts > 0) {
            words.add("a state of " + stateParts + " parts");
        }

        words.add(conditions.toString());
        if (!healed.equals(LinkConditions.timely())) {
            words.add("after the faults: " + healed);
        }
        if (!service.equals(ServicePlan.PLAIN)) {
            words.add(service.toString());
        }
        words.add(timing.toString());
        clients.subList(0, activeClients).forEach(client -> words.add(client.toString()));
        faulty.forEach(replica -> words.add(replica.toString()));
        faults.forEach(fault -> words.add(fault.toString()));
        changes.forEach(change -> words.add(change.toString()));
        return words;
    }
}
