package dev.quorate.core.smr.policy.link;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Digest;

/** Names a batch that is fetched. Lower positions come first. */
public record BatchId(SequenceNumber at, Digest digest) implements Comparable<BatchId> {
    private static final int BATCHES_FOR_EACH_PEER = 64;

    public static BatchId of(BatchBody body) {
        return new BatchId(body.sequenceNumber(), body.batch().digest());
    }

    /** Creates a scheduler that sends FETCH-BATCH. */
    public static Fetches<BatchId> fetches(ReplicaId self, Sources peers, Sealer sealer, Effects effects) {
        return new Fetches<>(
                peers,
                BATCHES_FOR_EACH_PEER,
                Long.MAX_VALUE,
                peer -> false,
                (peer, batch) ->
                        effects.add(new Effect.Send(peer, sealer.seal(new FetchBatch(self, batch.at, batch.digest)))));
    }

    @Override
    public int compareTo(BatchId other) {
        return at.equals(other.at) ? digest.compareTo(other.digest) : at.compareTo(other.at);
    }
}
