package dev.quorate.core.legacy;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.minbft.StreamStarts;
import java.util.Optional;

/** The starts of MinBFT's streams, for logs that ordered them in a STABLE, or not at all. Both must replay to the same states. */
final class EarlierStarts extends StreamStarts {
    private final ClusterConfig config;

    EarlierStarts(ClusterConfig config, int weakQuorum) {
        super(config, weakQuorum);
        this.config = config;
    }

    @Override
    protected Optional<StableCertificate> certificateIn(ReplicaMessage ordered) {
        return ordered instanceof Stable stable ? Optional.of(stable.certificate()) : super.certificateIn(ordered);
    }

    /** A STABLE counts only if its checkpoint is newer than the last one ordered. */
    @Override
    public void execute(ReplicaMessage ordered) {
        boolean isOld = ordered instanceof Stable stable
                && !stable.certificate().sequenceNumber().isAfter(lastOrdered());
        if (!isOld) {
            super.execute(ordered);
        }
    }

    /**
     * The next epoch takes over the starts. A release that ordered none kept only two windows of messages. So the end waits for the
     * first position of the next window, which leaves the primary room to order starts.
     */
    @Override
    public SequenceNumber earliestEnd(SequenceNumber at) {
        long window = config.limits().get(Limit.WINDOW);
        boolean areMissing = config.usig().isPresent()
                && config.epoch().isFirst()
                && at.value() > 2 * window
                && lastOrdered().equals(SequenceNumber.ZERO);
        return areMissing ? at.plus(window - (at.value() - 1) % window) : at;
    }
}
