package dev.quorate.simulator.steady;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.byzantine.Behaviour;
import dev.quorate.simulator.byzantine.Throttles;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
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

    /** What its control keeps: a mute replica costs a call no more than a crashed one. */
    Attack harmless() {
        return parts.contains(Part.MUTE) ? of(Part.MUTE) : NONE;
    }

    /** How long a correct client that sends as much bulk would pause between its calls. Empty if the attack sends none. */
    OptionalLong pauseBetweenBulk() {
        if (parts.contains(Part.FLOODS) || parts.contains(Part.STUFFS)) {
            return OptionalLong.of(0);
        }
        if (parts.contains(Part.AMBUSHES)) {
            return OptionalLong.of(10 * Testbed.SECOND); // Two requests in a tenure.
        }
        return parts.contains(Part.SURPRISES) ? OptionalLong.of(FaultyClient.SURPRISE_NANOS) : OptionalLong.empty();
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
