package dev.quorate.simulator.steady;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.simulator.byzantine.Behaviour;
import dev.quorate.simulator.byzantine.Throttles;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What the faulty members do together: one axis of the {@link Crossing}. A replica without a client acts alone; with one, {@code f}
 * replicas collude. They are the first primaries, and never give up their view because of a complaint.
 */
record Attack(Set<Part> parts) {
    static final Attack NONE = of();

    /** Closed loops of calls, each in a session of its own. */
    record Bulk(int bytes, int sessions, long pauseNanos) {}

    Attack {
        parts = Collections.unmodifiableSet(new TreeSet<>(parts));
    }

    static Attack of(Part... parts) {
        return new Attack(new TreeSet<>(List.of(parts)));
    }

    boolean hasReplicas() {
        return parts.stream().anyMatch(Part::isOfReplicas);
    }

    boolean hasClients() {
        return !parts.stream().allMatch(Part::isOfReplicas);
    }

    boolean fits(Setting setting) {
        return setting.protocol() == Protocol.MINBFT || parts.stream().noneMatch(Part::needsUsigs);
    }

    /** What its control keeps: the parts that cost calls no more than a crash does. */
    Attack harmless() {
        return of(parts.stream().filter(Part::isHarmless).toArray(Part[]::new));
    }

    /** The calls of a correct client that sends as much bulk. Empty if the attack sends none. */
    Optional<Bulk> bulk(Limits limits) {
        int largest = limits.get(Limit.MAX_OPERATION_BYTES);
        if (parts.contains(Part.FLOODS)) {
            return Optional.of(new Bulk(largest, 1, 0));
        } else if (parts.contains(Part.STUFFS)) {
            return Optional.of(new Bulk(FaultyClient.MEDIUM_BYTES, limits.get(Limit.SESSIONS_PER_CLIENT), 0));
        } else if (parts.contains(Part.AMBUSHES)) {
            return Optional.of(new Bulk(largest, 1, 10 * Testbed.SECOND)); // Two requests in a tenure.
        } else if (parts.contains(Part.SURPRISES)) {
            return Optional.of(new Bulk(largest, 1, FaultyClient.SURPRISE_NANOS));
        }
        return Optional.empty();
    }

    /** Prepares a testbed before its start. Each part reports its acts. */
    void mount(Testbed testbed, Consumer<Part> onAct) {
        int faulty = !hasReplicas() ? 0 : hasClients() ? testbed.config().f() : 1;
        for (int replica = 0; replica < faulty; replica++) {
            Stream<Behaviour> behaviours = parts.stream()
                    .filter(Part::isOfReplicas)
                    .map(part -> part.behaviour(testbed, () -> onAct.accept(part)));
            testbed.corrupt(
                    replica,
                    Stream.concat(Stream.of(new Throttles.IgnoreComplaints()), behaviours)
                            .toArray(Behaviour[]::new));
        }
        parts.stream()
                .filter(part -> !part.isOfReplicas())
                .forEach(part -> part.start(testbed, replica -> replica >= faulty, () -> onAct.accept(part)));
    }
}
