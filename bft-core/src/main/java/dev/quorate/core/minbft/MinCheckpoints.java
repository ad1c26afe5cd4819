package dev.quorate.core.minbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Digest;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Checkpoints of MinBFT. They also say where each stream starts for a replica that has the state. */
final class MinCheckpoints extends Checkpoints {
    private final MinBftParts rules;
    private final Window window;
    private Function<SequenceNumber, List<StreamPosition>> positions;

    MinCheckpoints(
            MinBftParts rules,
            ReplicaId self,
            int quorum,
            Sealer sealer,
            Window window,
            EpochEnd end,
            Effects effects,
            Supplier<Mode> mode) {
        super(self, quorum, sealer, window, end, effects, mode);
        this.rules = rules;
        this.window = window;
    }

    /** To be called once. {@code positionsAfter} gives the starts for a replica that has the state at a checkpoint. */
    void connect(Function<SequenceNumber, List<StreamPosition>> positionsAfter) {
        positions = positionsAfter;
    }

    @Override
    protected Checkpoint own(ReplicaId replica, SequenceNumber at, Digest root) {
        return new Checkpoint(replica, at, root, positions.apply(at));
    }

    /**
     * A replica that always lags a little must still store a state in each window, so that it can discard earlier
     * messages. It does not wait for a write in progress, which would leave it further behind.
     */
    @Override
    public boolean isDue(SequenceNumber at) {
        return super.isDue(at)
                || (!isWriting() && at.value() - states().stored().value() >= window.length());
    }

    /** CHECKPOINTs of the last window are still useful: more signers can move the starts further. */
    @Override
    protected SequenceNumber lowest(SequenceNumber stable) {
        return new SequenceNumber(Math.max(0, stable.value() - window.length()));
    }

    @Override
    protected boolean agree(Checkpoint one, Checkpoint other) {
        return rules.agree(one, other);
    }

    /**
     * The certificate that advances a start furthest. Ties go to the one with more signers, which may advance the other
     * starts further.
     *
     * @param gain how far a certificate would advance a start
     */
    StableCertificate best(ToLongFunction<StableCertificate> gain) {
        return proofs().stream()
                .max(Comparator.comparingLong(gain)
                        .thenComparingInt(proof -> proof.checkpoints().size()))
                .orElseThrow();
    }
}
