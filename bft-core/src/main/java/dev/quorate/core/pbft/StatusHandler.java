package dev.quorate.core.pbft;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Status;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.Work;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.smr.policy.periodic.Retransmission;
import dev.quorate.core.wire.Verified;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * What a replica sends to peers whose STATUS shows that they are behind; {@link Retransmission} has the rest.
 *
 * <p>Budget: to each peer one answer in each status interval, of at most {@value #OPEN_POSITIONS} positions that are
 * not committed, as many that are, and as many that only the peer has executed, whatever it asks, and of no more bytes of batches than
 * {@link dev.quorate.core.smr.execution.CatchUp} may give it. A peer gets nothing until it has been stuck for a
 * {@linkplain InTransit round trip}.
 */
final class StatusHandler implements Retransmission.Progress {
    private static final int OPEN_POSITIONS = 64;

    private final PbftState state;
    private final ViewChangeHandler viewChanges;
    private final InTransit inTransit;
    private final Readings readings;
    private final Retransmission retransmission;
    /** The highest position of which something was held when the last interval began. */
    private SequenceNumber openBefore = SequenceNumber.ZERO;

    private final Set<ReplicaId> answered = new TreeSet<>();

    StatusHandler(
            PbftState state,
            ViewChangeHandler viewChanges,
            InTransit inTransit,
            Readings readings,
            Function<Retransmission.Progress, Retransmission> newRetransmission) {
        this.state = state;
        this.viewChanges = viewChanges;
        this.inTransit = inTransit;
        this.readings = readings;
        this.retransmission = newRetransmission.apply(this);
    }

    Retransmission retransmission() {
        return retransmission;
    }

    /** A status interval has passed. */
    void onTick() {
        answered.clear();
        openBefore = state.log.highest();
    }

    @Override
    public Verified<Status> status() {
        return state.sealer.seal(new Status(
                state.self,
                state.view(),
                !state.synchronizer.isActive(),
                state.window.low(),
                state.execution.executed()));
    }

    @Override
    public long position() {
        return state.ordered().value();
    }

    @Override
    public boolean reachesBeyond(SequenceNumber executed) {
        return state.log.reachesBeyond(executed);
    }

    void onStatus(Verified<Status> received) {
        Status status = received.message();
        ReplicaId peer = status.replica();
        state.synchronizer.onStatus(peer, status.view());
        if (!answered.add(peer)) {
            state.effects.reject(RejectionReason.QUOTA_EXCEEDED, received);
            return;
        }
        if (status.stable().isAfter(state.window.low())) {
            send(peer, status()); // If that is true, the peer proves it in its answer.
        }

        retransmission.onPeerExecuted(status.replica(), status.executed());
        retransmission.sendCheckpoints(peer, status.stable());
        Optional<Verified<? extends Message>> help = viewChanges
                .catchUpMessageFor(peer, status.view(), status.waiting())
                .filter(message -> !state.synchronizer.isActive() || sendsBatchesTo(peer));
        boolean sharesView = status.view().equals(state.view()) && state.synchronizer.isActive();
        boolean isOpen = sharesView && (reachesBeyond(status.executed()) || reachesBeyond(state.execution.executed()));
        if ((help.isPresent() || isOpen) && isStuck(status)) {
            help.ifPresent(message -> send(peer, message));
            if (sharesView) {
                resendOpen(peer, status);
                askForCommits(peer, status);
            }
        }
    }

    /** Whether the peer or this replica, whichever is behind, has stood still for a round trip. */
    private boolean isStuck(Status peer) {
        boolean needsView = peer.waiting() || !peer.view().equals(state.view());
        long executed = needsView
                ? 0
                : Math.min(peer.executed().value(), state.execution.executed().value());
        // A large proposal may have arrived just before the probe. Its COMMITs then need a round trip of their own.
        boolean isPrepared = !needsView
                && state.log.after(new SequenceNumber(executed)).stream()
                        .limit(1)
                        .anyMatch(slot -> slot.prepared);
        return inTransit.isLost(
                peer.replica(),
                InTransit.Topic.PEER_PROGRESS,
                List.of(state.view(), state.synchronizer.isActive(), needsView, executed, isPrepared));
    }

    /**
     * Proposals and own votes of positions that have been in flight for an interval, in the view that both are in. The
     * peer fetches committed batches itself, but {@code f+1} replicas must confirm them, and perhaps only this one saw
     * the commit. Then the peer needs these votes to commit, and the proposal of its next position.
     */
    private void resendOpen(ReplicaId peer, Status status) {
        int positions = 0;
        for (Slot slot : state.log.after(status.executed())) {
            if (positions == OPEN_POSITIONS || slot.sequenceNumber.isAfter(openBefore)) {
                return;
            }
            if (slot.decided == null) {
                positions++;
            } else if (slot.sequenceNumber.isAfter(status.executed().plus(OPEN_POSITIONS))) {
                continue;
            }
            boolean needsProposal = slot.decided == null
                    ? !isTooLate(slot) || waitsOnlyForProposal()
                    : slot.sequenceNumber.equals(status.executed().next());
            if (needsProposal && mayLackProposal(peer, slot) && sendsBatchesTo(peer) && !sendProposal(peer, slot)) {
                return;
            }
            send(peer, slot.ownPrepare);
            send(peer, slot.ownCommit);
        }
    }

    /**
     * Helps a peer that is ahead to prepare what this replica has not committed. The peer may have executed a position without
     * sending COMMIT in this view, and fewer than {@code f+1} peers may still know what is committed there. Peers that are both ahead
     * repeat nothing to each other, so this replica passes on all PREPAREs that it holds, and the proposal of its next position.
     */
    private void askForCommits(ReplicaId peer, Status status) {
        if (status.waiting()) {
            return; // It would only store them, and drop other early votes to make room.
        }
        SequenceNumber executed = state.execution.executed();
        int positions = 0;
        for (Slot slot : state.log.after(executed)) {
            SequenceNumber at = slot.sequenceNumber;
            if (positions == OPEN_POSITIONS || at.isAfter(openBefore) || at.isAfter(status.executed())) {
                return;
            }
            boolean lacksCommit = slot.decided == null && slot.commits.voteOf(peer) == null;
            if (lacksCommit && slot.proposal != null && at.isAfter(status.stable())) {
                positions++;
                if (at.equals(executed.next()) && mayLackProposal(peer, slot)) {
                    sendProposal(peer, slot);
                }
                slot.prepares.votes(slot.proposal.message().digest()).stream()
                        .filter(vote -> !vote.message().replica().equals(peer))
                        .forEach(vote -> send(peer, vote));
            }
        }
    }

    /** A peer can lose a proposal after its PREPARE, but not after its COMMIT. */
    private boolean mayLackProposal(ReplicaId peer, Slot slot) {
        return slot.proposalFrame != null
                && (slot.prepared || slot.prepares.voteOf(peer) == null)
                && slot.commits.voteOf(peer) == null
                && !peer.equals(state.primary());
    }

    /** Backups withhold their PREPAREs for a proposal whose time is long past, and would refuse every further copy, too. */
    private boolean isTooLate(Slot slot) {
        return !slot.prepared
                && slot.proposalFrame != null
                && slot.proposalFrame
                        .message()
                        .batch()
                        .filter(batch -> batch.hasTime() && readings.isLongPast(batch.values()))
                        .isPresent();
    }

    /** With no request waiting, only the proposal can time out. Peers need it too, or this replica would suspect the primary alone. */
    private boolean waitsOnlyForProposal() {
        return state.synchronizer.backlog().ticksInView(Work.Kind.PROPOSAL) > 0
                && state.pool.oldestWaiting().isEmpty();
    }

    /** Returns false if the peer's budget is used up. */
    private boolean sendProposal(ReplicaId peer, Slot slot) {
        int length = slot.proposalFrame.frame().length();
        boolean fits = state.catchUp.mayGive(peer, length);
        if (fits) {
            send(peer, slot.proposalFrame);
        }
        return fits;
    }

    /** The primary and {@code f+1} others send batches and NEW-VIEWs, so a correct one does even if the primary skips this peer. */
    private boolean sendsBatchesTo(ReplicaId peer) {
        int distance = Math.floorMod(state.self.value() - peer.value(), state.quorums.n());
        return state.isPrimary() || distance <= state.quorums.weak();
    }

    private void send(ReplicaId peer, Verified<? extends Message> message) {
        if (message != null) {
            state.effects.add(new Effect.Send(peer, message));
        }
    }
}
