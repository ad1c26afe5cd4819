package dev.quorate.core.minbft;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.execution.PositionLog;
import dev.quorate.core.smr.replica.ProposedBytes;
import dev.quorate.core.smr.replica.Proposer;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.smr.replica.ValuesCheck;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The two phases that order a batch (Veronese et al. 2013, section 4.2). The primary's PREPARE is its own vote. A batch is
 * committed when a quorum has voted for one PREPARE. A replica counts votes of all views, but votes only in its own.
 */
final class NormalCase implements Proposer.Ordering {
    private final ReplicaParts parts;
    private final PositionLog<Slot> log;
    private final Function<View, Optional<Beginning>> beginnings;
    private final ValuesCheck values;
    private final Streams streams;
    private final OrderedStarts starts;
    private final ProposedBytes proposedBytes;
    /**
     * The last position covered by this replica's proposals in {@link #proposedIn}. The PREPARE may still await its UI.
     */
    private SequenceNumber proposed = SequenceNumber.ZERO;

    private View proposedIn;

    NormalCase(
            ReplicaParts parts,
            PositionLog<Slot> log,
            Function<View, Optional<Beginning>> beginnings,
            ValuesCheck values,
            Streams streams,
            OrderedStarts starts,
            ProposedBytes proposedBytes) {
        this.parts = parts;
        this.log = log;
        this.beginnings = beginnings;
        this.values = values;
        this.streams = streams;
        this.starts = starts;
        this.proposedBytes = proposedBytes;
    }

    // --- phase 1

    /**
     * The primary proposes {@code batch} at {@code at}. If that would skip a position, the others have moved on without this
     * primary, and it gives up the view.
     */
    @Override
    public void propose(SequenceNumber at, Batch batch) {
        View view = parts.view();
        if (!at.equals(proposed(view).next())) {
            parts.synchronizer.suspect(Suspicion.LEFT_BEHIND);
            return;
        }
        MinPrepare prepare = new MinPrepare(parts.self, view, at, batch.digest(), 0, Optional.of(batch));
        noteProposed(prepare);
        streams.send(prepare);
    }

    /**
     * The primary waits until the streams are known, because it may have proposed another batch before a restart. It
     * also waits while its USIG is busy, which lets the next batch grow.
     */
    @Override
    public boolean isReady() {
        return streams.areKnown() && !streams.hasUnsent();
    }

    @Override
    public Optional<Batch> ownBatch(SequenceNumber at) {
        return starts.batchAt(at);
    }

    void onEntered() {
        starts.onEntered();
    }

    /** Records a proposal that this replica has made, now or before a restart. */
    private void noteProposed(MinPrepare prepare) {
        View view = prepare.view();
        SequenceNumber at = prepare.sequenceNumber();
        if (!view.equals(proposedIn) || at.isAfter(proposed)) {
            proposed = parts.window.endOf(at, prepare.digest());
            proposedIn = view;
            proposedBytes.add(view, at, isProposedAgain(at, view) ? 0 : StreamCapacity.lengthOf(prepare));
        }
    }

    /**
     * Skips the leading positions of the beginning that the new primary has seen committed, since each would cost every
     * replica a UI. The backups find the same votes in the streams, so nothing is skipped if a stream exceeds their
     * capacity. With a fast USIG, the primary proposes the positions again if a stream is padded, or if that takes
     * fewer bytes than the backups would have to fetch.
     */
    void skipCommitted(Beginning beginning) {
        if (streams.all().stream().anyMatch(stream -> stream.capacity.isOverfull())) {
            return;
        }
        boolean isFetchingFaster =
                !parts.synchronizer.hasTimeForUis(beginning.digests().size())
                        || streams.canBeFetchedWith(committedBytes(beginning) * (parts.quorums.n() - 1));
        for (SequenceNumber at = proposed(beginning.view()).next();
                !at.isAfter(beginning.high())
                        && (!at.isAfter(parts.window.low()) || (isFetchingFaster && isCommitted(at)));
                at = proposed.next()) {
            proposed = parts.window.endOf(at, beginning.demanded(at));
            proposedIn = beginning.view();
        }
        if (isFetchingFaster) {
            streams.all().forEach(stream -> stream.relyOn(this::isVoteOfQuorum));
        }
    }

    private boolean isVoteOfQuorum(ReplicaMessage message) {
        return MinMessages.proposalIn(message)
                .flatMap(proposal -> log.find(proposal.sequenceNumber())
                        .filter(slot -> slot.isCommittedIn(proposal.view(), parts.quorums.certificate())))
                .isPresent();
    }

    /** The bytes of the batches that the primary could skip. */
    private long committedBytes(Beginning beginning) {
        long bytes = 0;
        for (SequenceNumber at = Collections.max(List.of(parts.window.low(), proposed(beginning.view())))
                        .next();
                !at.isAfter(beginning.high()) && isCommitted(at);
                at = parts.window.endOf(at, beginning.demanded(at)).next()) {
            bytes += log.find(at)
                    .flatMap(Slot::committedBatch)
                    .orElseThrow()
                    .encoded()
                    .length();
        }
        return bytes;
    }

    private boolean isCommitted(SequenceNumber at) {
        return log.find(at).flatMap(Slot::committedBatch).isPresent();
    }

    /**
     * The last position that this replica proposed or skipped as the primary of {@code view}, or the one before the
     * view's first.
     */
    SequenceNumber proposed(View view) {
        if (view.equals(proposedIn)) {
            return proposed;
        }
        return streams.own()
                .sender
                .proposed()
                .map(last -> parts.window.endOf(last.sequenceNumber(), last.digest()))
                .filter(last -> streams.own().sender.view().equals(view))
                .or(() -> beginnings.apply(view).map(Beginning::low))
                .orElse(parts.window.low());
    }

    /** Handles a PREPARE that counts, in the order of the primary's stream. */
    void onPrepare(Verified<MinPrepare> received) {
        MinPrepare prepare = received.message();
        SequenceNumber at = prepare.sequenceNumber();
        if (prepare.replica().equals(parts.self)) {
            noteProposed(prepare);
        }
        if (prepare.batch().isEmpty()) {
            return; // A stable checkpoint covers its position.
        }
        Batch batch = prepare.batch().get();
        starts.onProposed(batch);
        if (log.accepts(at)) {
            Slot slot = log.slot(at);
            slot.in(prepare.view()).proposal = received;
            slot.offer(batch);
            vote(slot, prepare.view());
            count(slot, prepare.view());
        }
    }

    // --- phase 2

    /** Votes if this replica takes part in the view and has not voted at this position. */
    private void vote(Slot slot, View view) {
        Slot.InView inView = slot.in(view);
        boolean may = inView.proposal != null
                && !inView.voted
                && view.equals(parts.view())
                && parts.synchronizer.isActive()
                && !parts.isPrimary()
                && parts.mode.permits(Mode.Permission.VOTE)
                && parts.window.contains(slot.sequenceNumber);
        if (!may) {
            return;
        }
        Batch batch = inView.proposal.message().batch().orElseThrow();
        // A committed batch is accepted as it is. After an outage, its time may be long past.
        boolean known = batch.digest().equals(slot.decided);
        ValuesCheck.Verdict verdict = known
                ? ValuesCheck.Verdict.ACCEPTED
                : values.of(slot.sequenceNumber, batch, isProposedAgain(slot.sequenceNumber, view), inView.judgement);
        switch (verdict) {
            case ACCEPTED -> {
                inView.voted = true;
                MinPrepare header = inView.proposal.message().header();
                streams.send(new MinCommit(parts.self, header, inView.proposal.ui()));
            }
            case REFUSED -> {
                parts.effects.reject(RejectionReason.UNACCEPTABLE_VALUES, inView.proposal);
                parts.synchronizer.suspect(Suspicion.UNACCEPTABLE_VALUES);
            }
            case TOO_LATE, PENDING -> {}
        }
    }

    private boolean isProposedAgain(SequenceNumber at, View view) {
        return beginnings
                .apply(view)
                .filter(beginning -> !at.isAfter(beginning.high()))
                .isPresent();
    }

    /** The service has judged a prediction. */
    void onJudged(Event.Judged event) {
        values.onJudged();
        Optional<Slot> slot = log.find(event.sequenceNumber());
        if (slot.isPresent()) {
            Slot.InView inView = slot.get().in(parts.view());
            if (inView.proposal != null
                    && inView.proposal.message().digest().equals(event.batch())
                    && inView.judgement.answer(event.accepted())) {
                vote(slot.get(), parts.view());
            }
        }
    }

    /**
     * Tries to vote for every held proposal of the current view. Called on entering the view, and on each tick because
     * a proposal's timestamp may no longer be in the future.
     */
    void voteForHeld() {
        for (SequenceNumber at = parts.window.low().next();
                !at.isAfter(log.highest()) && log.accepts(at);
                at = at.next()) {
            log.find(at).ifPresent(slot -> vote(slot, parts.view()));
        }
    }

    /** Handles a COMMIT that counts, in the order of its sender's stream. */
    void onCommit(Verified<MinCommit> received) {
        MinCommit commit = received.message();
        MinPrepare prepare = commit.prepare();
        if (!log.accepts(prepare.sequenceNumber())) {
            return;
        }
        Slot slot = log.slot(prepare.sequenceNumber());
        slot.in(prepare.view()).votes.put(commit.replica(), commit.prepareUi().place());
        if (commit.replica().equals(parts.self)) {
            slot.in(prepare.view()).voted = true; // The vote may date from before a restart.
        }
        count(slot, prepare.view());
    }

    private void count(Slot slot, View view) {
        Slot.InView inView = slot.in(view);
        if (slot.isCommittedIn(view, parts.quorums.certificate())) {
            values.onCommitted(inView.judgement);
            decide(slot, view, inView.proposal.message().digest());
        }
    }

    /** Records the committed batch, and halts if a different one is already committed at this position. */
    private void decide(Slot slot, View view, Digest digest) {
        if (slot.decided == null) {
            slot.decided = digest;
            parts.effects.report(new Notice.Committed(view, slot.sequenceNumber, digest));
        } else if (!slot.decided.equals(digest)) {
            parts.effects.add(new Effect.Halt("two batches are committed at " + slot.sequenceNumber + ": "
                    + slot.decided + " and " + digest + "; more than f replicas are faulty, or a USIG is"));
        }
    }
}
