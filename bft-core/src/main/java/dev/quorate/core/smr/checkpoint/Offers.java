package dev.quorate.core.smr.checkpoint;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds a target for a transfer when checkpoints come faster than a round trip, so that the newest one is always gone before a
 * request for it arrives. A {@link StateSource} precedes such a refusal with an <i>offer</i>: the STABLE of a state that it keeps.
 *
 * <p>After {@value #FREE_SWITCHES} lost targets, the transfer follows the offers of one peer, its <i>anchor</i>. A Byzantine anchor can
 * waste its term, so peers take turns, and each term is twice as long as the last. The first takes two seconds.
 *
 * <p>Bound: two certificates for each peer.
 */
final class Offers {
    private static final int FREE_SWITCHES = 2;

    private final Map<ReplicaId, StableCertificate> lastShown = new TreeMap<>();
    private final NavigableMap<ReplicaId, StableCertificate> offers = new TreeMap<>();

    private Optional<ReplicaId> lastAnchor = Optional.empty();
    private int switches;
    private long nextTermTicks = HeldStates.LEASE_TICKS;
    private long ticksLeft;

    void onStable(Stable stable) {
        lastShown.put(stable.replica(), stable.certificate());
    }

    void onRefusal(ReplicaId peer) {
        Optional.ofNullable(lastShown.remove(peer)).ifPresent(offer -> offers.put(peer, offer));
    }

    void onTick() {
        ticksLeft--;
    }

    Optional<ReplicaId> anchor() {
        return lastAnchor.filter(peer -> ticksLeft > 0);
    }

    /** The transfer gives up its target. Returns the next one if the anchor offers a later state. */
    Optional<StableCertificate> switchFrom(SequenceNumber target) {
        if (++switches > FREE_SWITCHES && ticksLeft <= 0 && !offers.isEmpty()) {
            lastAnchor = Optional.of(lastAnchor.map(offers::higherKey).orElseGet(offers::firstKey));
            ticksLeft = nextTermTicks;
            nextTermTicks *= 2;
        }
        return anchor().map(offers::get).filter(offer -> offer.sequenceNumber().isAfter(target));
    }
}
