package dev.quorate.simulator.byzantine;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.CrossCheck;
import dev.quorate.core.message.Message;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.kernel.Randomness;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Sends CROSS-CHECKs with other declarations, results, details and clocks than its peers have, also in their names. */
final class CrossCheckLies implements Behaviour {
    private final double shareOfDeclarations;

    /** The last one that a peer has sent. */
    private Optional<CrossCheck> heard = Optional.empty();

    /** @param shareOfDeclarations how many of their checksums are altered. Such a lie costs the liar its votes */
    CrossCheckLies(double shareOfDeclarations) {
        this.shareOfDeclarations = shareOfDeclarations;
    }

    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        if (message.message() instanceof CrossCheck check) {
            heard = Optional.of(check);
        }
        return List.of();
    }

    @Override
    public List<Outgoing> idle(Adversary adversary) {
        Randomness random = adversary.random();
        if (heard.isEmpty() || adversary.status().isEmpty() || random.chance(0.7)) {
            return List.of();
        }
        SequenceNumber first = adversary.status().get().stable().plus(random.below(3));
        boolean isForged = random.chance(0.2);
        ReplicaId name = isForged ? heard.get().replica() : adversary.self();
        List<Integer> declarations = heard.get().declarations().stream()
                .map(checksum -> random.chance(isForged ? 0.5 : shareOfDeclarations) ? checksum + 1 : checksum)
                .toList();
        CrossCheck lie = new CrossCheck(
                name,
                declarations,
                first,
                checksums(random),
                first.plus(random.below(2)),
                checksums(random),
                checksums(random),
                List.of(heard.get().replica().value(), -1),
                new CrossCheck.Clock(random.skewed(1, Long.MAX_VALUE), random.skewed(1, Long.MAX_VALUE)));
        return adversary.toOthers(adversary.sealerAs(name.value()).seal(lie));
    }

    private static List<Integer> checksums(Randomness random) {
        return Collections.nCopies(
                random.chance(0.02) ? CrossCheck.MAX_NUMBERS : random.below(8), (int) random.nextLong());
    }
}
