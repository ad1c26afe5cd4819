package dev.quorate.simulator.byzantine;

import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * MinBFT: follows its votes with messages that only take up counters. It shows each to one replica only, and the others have to
 * fetch it. It may also use up nearly all of the quota for ignored messages at once, so that the rest of its padding crosses that
 * limit.
 */
final class PadStream implements Behaviour {
    // How replicas count ignored messages: see StreamCapacity.
    private static final long QUOTA_BYTES = 16 << 20;
    private static final long QUOTA_BYTES_PER_POSITION = 4096;
    private static final long OVERHEAD_BYTES = 512;

    private final int period;
    private boolean fillsQuota;

    /** The place of the last message that it has sent for the first time. */
    private long last;

    /** @param period it pads after its vote at every position that is a multiple of this */
    PadStream(int period, boolean fillsQuota) {
        this.period = period;
        this.fillsQuota = fillsQuota;
    }

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        Verified<? extends Message> sent = original.message().orElse(null);
        if (sent == null || !adversary.hasCertified(sent) || sent.ui().place() <= last) {
            return List.of(original);
        }
        last = sent.ui().place();
        List<Outgoing> all = new ArrayList<>(List.of(original));
        paddingAfter(sent.message()).ifPresent(padding -> {
            if (fillsQuota && padding instanceof MinPrepare) {
                fillsQuota = false;
                // The vote has to arrive first: so many messages cannot wait behind a gap.
                all.addAll(adversary.toOthers(sent));
                fillQuota(padding, adversary, all);
            } else if (positionOf(sent.message()) % period == 0) {
                all.add(Outgoing.of(adversary.random().pick(adversary.others()), seal(padding, adversary)));
            }
        });
        return List.copyOf(all);
    }

    /** A backup repeats its vote. A primary would be replaced for that, so it proposes at position 0, which is always settled. */
    static Optional<Message> paddingAfter(Message vote) {
        if (vote instanceof MinPrepare own && own.sequenceNumber().isAfter(SequenceNumber.ZERO)) {
            return Optional.of(
                    new MinPrepare(own.replica(), own.view(), SequenceNumber.ZERO, own.digest(), 0, Optional.empty()));
        }
        return Optional.of(vote).filter(MinCommit.class::isInstance);
    }

    private static long positionOf(Message vote) {
        MinPrepare proposal = vote instanceof MinCommit commit ? commit.prepare() : (MinPrepare) vote;
        return proposal.sequenceNumber().value();
    }

    /** Leaves room for up to three windows of messages. */
    private void fillQuota(Message padding, Adversary adversary, List<Outgoing> all) {
        int window = adversary.config().limits().get(Limit.WINDOW);
        int spare = adversary.random().between(1, 3 * window);
        long room = QUOTA_BYTES + QUOTA_BYTES_PER_POSITION * window;
        long weight;
        do {
            Verified<Message> next = seal(padding, adversary);
            all.addAll(adversary.toOthers(next));
            weight = next.frame().length() + OVERHEAD_BYTES;
            room -= weight;
        } while (room > (spare + 1) * weight);
    }

    private Verified<Message> seal(Message padding, Adversary adversary) {
        Verified<Message> sealed = adversary.insert(padding);
        last = sealed.ui().place();
        return sealed;
    }
}
