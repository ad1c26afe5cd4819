package dev.quorate.simulator.byzantine;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.ReqCheckpoint;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * MinBFT: as a backup, fills its stream with large PREPAREs of its first view, which count for
 * nothing, and shows the stream to one replica only. If the others fetch it from there, it fills the links between correct replicas.
 */
public final class PadWithBatches implements Behaviour {
    private static final int BATCH_BYTES = 2_000_000;
    private static final long BATCH_NANOS = 900_000_000;
    /** Each checkpoint frees the quota for padding. */
    private static final long CHECKPOINT_NANOS = 2_000_000_000;

    private final Peer confidant;
    /** A batch consists of copies of this request. Null until one has arrived in the epoch of {@link #current}. */
    private Verified<Request> seen;

    private Adversary current;
    private long batchAtNanos;
    private long checkpointAtNanos;

    public PadWithBatches(ReplicaId confidant) {
        this.confidant = new Peer.OfReplica(confidant);
    }

    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        if (message.message() instanceof Request request && !request.id().isQuestion()) {
            seen = message.as(Request.class);
            current = adversary;
        }
        return List.of();
    }

    @Override
    public OptionalLong delayNanos(Verified<? extends Message> message, Peer from, Adversary adversary) {
        return message.message() instanceof FetchLog ? OptionalLong.empty() : OptionalLong.of(0);
    }

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        boolean isWithheld = original.as(MinStatus.class).isPresent()
                || (original.message().filter(adversary::hasCertified).isPresent()
                        && !original.to().equals(confidant));
        return isWithheld ? List.of() : List.of(original);
    }

    @Override
    public List<Outgoing> idle(Adversary adversary) {
        if (!adversary.equals(current) || adversary.status().isEmpty() || adversary.isPrimary()) {
            return List.of();
        }
        ProtocolStatus status = adversary.status().get();
        long now = adversary.nowNanos();
        if (now >= checkpointAtNanos) {
            checkpointAtNanos = now + CHECKPOINT_NANOS;
            return adversary.toOthers(adversary.seal(
                    new ReqCheckpoint(adversary.self(), status.executed().next())));
        } else if (now >= batchAtNanos) {
            batchAtNanos = now + BATCH_NANOS;
            return List.of(Outgoing.of(confidant, adversary.insert(padding(status, adversary))));
        }
        return List.of();
    }

    private MinPrepare padding(ProtocolStatus status, Adversary adversary) {
        Limits limits = adversary.config().limits();
        int copies = Math.min(
                limits.get(Limit.MAX_BATCH_REQUESTS), BATCH_BYTES / seen.frame().length());
        Batch batch = Batches.of(Collections.nCopies(Math.max(1, copies), seen), 1, Bytes.EMPTY, Bytes.EMPTY);
        SequenceNumber at = status.executed().plus(limits.get(Limit.CHECKPOINT_INTERVAL));
        return new MinPrepare(
                adversary.self(), new View(adversary.self().value()), at, batch.digest(), 0, Optional.of(batch));
    }
}
