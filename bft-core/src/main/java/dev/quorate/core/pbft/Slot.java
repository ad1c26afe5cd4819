package dev.quorate.core.pbft;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.Signed;
import dev.quorate.core.quorum.VoteCollector;
import dev.quorate.core.smr.replica.ValuesCheck;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a replica holds for one sequence number. Votes may come before their proposal.
 *
 * <p>Bound: one proposal, {@code n} votes of each kind, and three batches: those of the proposal, of the certificate and of the
 * decision. A batch that this replica voted for in an earlier view, but did not prepare, is dropped: see
 * {@link PreparedBatches}.
 */
final class Slot {
    final SequenceNumber sequenceNumber;
    private final VoteCollector.Factory factory;

    // --- of the current view
    VoteCollector<Digest, Verified<Prepare>> prepares;
    VoteCollector<Digest, Verified<Commit>> commits;
    /** The header of the one proposal that was accepted; null before. */
    Signed<PrePrepare> proposal;
    /** The proposal as it came, with its batch; null if a NEW-VIEW brought it. */
    Verified<PrePrepare> proposalFrame;
    /** What this replica thinks of the values in the proposal. */
    ValuesCheck.Judgement judgement = new ValuesCheck.Judgement();
    /** This replica's own votes; null before it voted. */
    Verified<Prepare> ownPrepare;

    Verified<Commit> ownCommit;
    boolean prepared;
    /** Whether the proposal and its batch are in the store. */
    boolean stored;
    /** Whether this view's prepared certificate is in the store. */
    boolean storedPrepared;

    // --- whatever the view
    /** The prepared certificate of the highest view; null if nothing has prepared here. */
    PreparedCertificate certificate;

    /** What is committed here; null before. */
    Digest decided;

    private final Map<Digest, Batch> batches = new TreeMap<>();
    private long bytes;

    Slot(SequenceNumber sequenceNumber, VoteCollector.Factory factory) {
        this.sequenceNumber = sequenceNumber;
        this.factory = factory;
        this.prepares = factory.create();
        this.commits = factory.create();
    }

    /** Resets the proposal and the votes for a new view. The batches stay, since the view may propose them again. */
    void startOver() {
        prepares = factory.create();
        commits = factory.create();
        proposal = null;
        proposalFrame = null;
        judgement = new ValuesCheck.Judgement();
        ownPrepare = null;
        ownCommit = null;
        prepared = false;
        stored = false;
        storedPrepared = false;
    }

    /** Drops the batches that this position no longer needs. */
    void dropUnwanted() {
        batches.keySet().removeIf(digest -> !wants(digest));
        bytes = 0;
        for (Batch batch : batches.values()) {
            bytes += batch.encoded().length();
        }
    }

    /** Whether a batch other than {@code digest} was accepted in this view. */
    boolean contradicts(Digest digest) {
        return proposal != null && !proposal.message().digest().equals(digest);
    }

    Optional<Batch> batch(Digest digest) {
        Batch nullBatch = Batches.nullBatch();
        return digest.equals(nullBatch.digest()) ? Optional.of(nullBatch) : Optional.ofNullable(batches.get(digest));
    }

    /** Keeps a batch that this position needs, if it is new or the first copy whose requests are authenticated. */
    boolean offer(Batch batch) {
        Batch held = batches.get(batch.digest());
        boolean isNews = held == null || (batch.authentic() && !held.authentic());
        if (isNews && wants(batch.digest())) {
            batches.put(batch.digest(), batch);
            dropUnwanted();
            return true;
        }
        return false;
    }

    private boolean wants(Digest digest) {
        return (proposal != null && proposal.message().digest().equals(digest))
                || (certificate != null && certificate.digest().equals(digest))
                || digest.equals(decided);
    }

    /** The digest of a batch that is proposed or decided, but not here; empty if there is none. */
    Optional<Digest> missing() {
        if (decided != null && batch(decided).isEmpty()) {
            return Optional.of(decided);
        }
        if (proposal != null && batch(proposal.message().digest()).isEmpty()) {
            return Optional.of(proposal.message().digest());
        }
        return Optional.empty();
    }

    /** How many bytes the batches take up. */
    long bytes() {
        return bytes;
    }

    /** The batch that is committed here, if it is held. */
    Optional<Batch> committedBatch() {
        return decided == null ? Optional.empty() : batch(decided);
    }
}
