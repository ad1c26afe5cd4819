package dev.quorate.simulator.stall;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.Members;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The cluster and the work of one search.
 *
 * @param liars the faulty replicas, among them the first primary
 * @param waitsForTimer whether the work is a due timer, for which no client complains. Otherwise it is a call
 * @param distant the replicas whose messages to and from other correct replicas take {@code linkMillis}
 */
record Setup(
        Seed seed,
        Members members,
        int n,
        List<Integer> liars,
        boolean waitsForTimer,
        List<Integer> distant,
        int linkMillis) {
    /** One-way delays, from far below the view timeout of a second to a round trip that outlasts even the grace period. */
    private static final List<Integer> LINKS_MILLIS = List.of(1, 350, 600, 1300, 4000);

    /** A short window makes markers cheap to simulate. */
    private static final Limits LIMITS = Limits.defaults()
            .with(Limit.CHECKPOINT_INTERVAL, 8)
            .with(Limit.WINDOW, 32)
            .with(Limit.CLIENT_TIMEOUT, 3_600_000);

    /** Any ten seeds in a row have each kind of work on each kind of link. */
    static Setup draw(Protocol protocol, int f, Seed seed) {
        Randomness random = seed.stream("stall: setup");
        int n = (protocol == Protocol.PBFT ? 3 : 2) * f + 1;
        List<Integer> backups = random.shuffled(IntStream.range(1, n).boxed().toList());
        List<Integer> correct = backups.subList(f - 1, n - 1);
        return new Setup(
                seed,
                Members.create(seed, protocol, SimulatedSignatures.NAME, n, 1, LIMITS, false),
                n,
                IntStream.range(0, n)
                        .boxed()
                        .filter(id -> !correct.contains(id))
                        .toList(),
                seed.value() % 2 != 0,
                correct.stream().limit(random.chance(0.7) ? n : 1).sorted().toList(),
                LINKS_MILLIS.get(Math.floorMod(seed.value() >> 1, LINKS_MILLIS.size())));
    }

    boolean isLedByLiar(View view) {
        return liars.contains(view.primary(n).value());
    }

    View liarsViewAfter(View view) {
        return isLedByLiar(view.next()) ? view.next() : liarsViewAfter(view.next());
    }

    private ReplicaId successorIn(View view) {
        return isLedByLiar(view.next()) ? successorIn(view.next()) : view.next().primary(n);
    }

    Rule.Role roleOf(ReplicaId replica, View view) {
        if (replica.equals(view.primary(n))) {
            return Rule.Role.PRIMARY;
        } else if (replica.equals(successorIn(view))) {
            return isLedByLiar(view) ? Rule.Role.SUCCESSOR_OF_LIAR : Rule.Role.SUCCESSOR;
        }
        return isLedByLiar(view) ? Rule.Role.OTHER_BACKUP_OF_LIAR : Rule.Role.OTHER_BACKUP;
    }

    @Override
    public String toString() {
        return "%s waits; of %s replicas, %s lie, and the links of %s take %s ms"
                .formatted(waitsForTimer ? "a timer" : "a call", n, liars, distant, linkMillis);
    }
}
