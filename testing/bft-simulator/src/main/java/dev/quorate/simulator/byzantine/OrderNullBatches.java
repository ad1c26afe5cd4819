package dev.quorate.simulator.byzantine;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.byzantine.grammar.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * After some proposals as the primary, takes over from its protocol. From then on it proposes only null batches, as fast as
 * checkpoints become stable, and seconds the CHECKPOINTs of others. So many quick batches may halve a doubled
 * timeout. It ends when another replica leaves the view.
 */
final class OrderNullBatches implements Behaviour {
    private final boolean inEveryTurn;
    private long proposalsLeft;

    /** Of the epoch in which it has taken over; null until then. */
    private Adversary owner;

    private View view = View.ZERO;
    private SequenceNumber proposed = SequenceNumber.ZERO;
    private SequenceNumber seconded = SequenceNumber.ZERO;
    private boolean hasEnded;

    /**
     * @param proposals how many its protocol sends before that
     * @param inEveryTurn whether its protocol then takes part again, up to its first proposal in a later view. Otherwise it stays silent
     */
    OrderNullBatches(long proposals, boolean inEveryTurn) {
        this.inEveryTurn = inEveryTurn;
        this.proposalsLeft = proposals;
    }

    /** The protocol's last proposals still leave. In MinBFT, their counters would otherwise be a gap in its stream. */
    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        Optional<Subject> proposal = original.message()
                .map(Verified::message)
                .filter(message -> message instanceof PrePrepare || message instanceof MinPrepare)
                .filter(message -> ((ReplicaMessage) message).replica().equals(adversary.self()))
                .map(Subject::of)
                .filter(its ->
                        !inEveryTurn || its.view().equals(adversary.status().map(ProtocolStatus::view)));
        proposal.filter(its -> its.position().orElseThrow().isAfter(proposed)).ifPresent(its -> {
            view = its.view().orElseThrow();
            proposed = its.position().orElseThrow();
            if (--proposalsLeft == 0) {
                owner = adversary;
                seconded = adversary.status().map(ProtocolStatus::stable).orElse(SequenceNumber.ZERO);
            }
        });
        return owner == null || proposal.isPresent() ? List.of(original) : List.of();
    }

    @Override
    public List<Verified<? extends Message>> hear(Verified<? extends Message> message, Adversary adversary) {
        return owner == null ? List.of(message) : List.of();
    }

    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        if (!adversary.equals(owner)) {
            return List.of();
        }
        hasEnded |= message.message() instanceof ViewChange || message.message() instanceof MinViewChange;
        if (inEveryTurn && (hasEnded || message.message() instanceof Handover)) {
            owner = null;
            hasEnded = false;
            proposalsLeft = 1;
        }
        if (hasEnded
                || !(message.message() instanceof Checkpoint vote)
                || !vote.sequenceNumber().isAfter(seconded)) {
            return List.of();
        }
        seconded = vote.sequenceNumber();
        return toAll(new Checkpoint(adversary.self(), seconded, vote.root(), vote.streams(), vote.next()));
    }

    @Override
    public List<Outgoing> idle(Adversary adversary) {
        if (!adversary.equals(owner) || hasEnded) {
            return List.of();
        }
        List<Outgoing> all = new ArrayList<>();
        SequenceNumber last = seconded.plus(adversary.config().limits().get(Limit.WINDOW));
        Batch batch = Batches.nullBatch();
        ReplicaId self = adversary.self();
        while (last.isAfter(proposed)) {
            proposed = proposed.next();
            if (adversary.config().protocol() == Protocol.MINBFT) {
                all.addAll(toAll(new MinPrepare(self, view, proposed, batch.digest(), 0, Optional.of(batch))));
            } else {
                all.addAll(toAll(new PrePrepare(self, view, proposed, batch.digest(), Optional.of(batch))));
                all.addAll(toAll(new Commit(self, view, proposed, batch.digest())));
            }
        }
        return List.copyOf(all);
    }

    private List<Outgoing> toAll(Message message) {
        return owner.toOthers(inEveryTurn ? owner.insert(message) : owner.seal(message));
    }
}
