package dev.quorate.simulator.check.local;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A replica's message, sent by itself or quoted in another one. A proposal is only its header.
 *
 * @param place its place in the sender's stream; 0 if it has no UI
 */
record Statement(ReplicaMessage message, long place) {
    ReplicaId author() {
        return message.replica();
    }

    /** The statement of a replica's message itself. */
    static Statement of(Verified<? extends Message> verified) {
        boolean hasUi = verified.message().type().proof() == MessageType.Proof.UI;
        return new Statement(
                (ReplicaMessage) verified.signed().message(),
                hasUi ? verified.ui().place() : 0);
    }

    /** The statements of a message: its own first, then all that it quotes. A client's message has none. */
    static List<Statement> allIn(Verified<? extends Message> verified) {
        List<Statement> all = new ArrayList<>(2);
        if (verified.message() instanceof ReplicaMessage message) {
            all.add(of(verified));
            addQuoted(message, all);
        }
        return all;
    }

    /** The view that the sender of a binding message has reached; 0 for other messages. */
    static long viewOf(Message message) {
        if (message instanceof ViewChange m) {
            return m.view().number();
        } else if (message instanceof NewView m) {
            return m.view().number();
        } else if (message instanceof MinViewChange m) {
            return m.view().number();
        } else if (message instanceof MinNewView m) {
            return m.view().number();
        } else if (message instanceof MinAccept m) {
            return m.view().number();
        }
        Optional<Ballot> ballot = Ballot.of(message);
        return ballot.isPresent() ? ballot.get().view().number() : 0;
    }

    /** The batch that travels with a message. */
    static Optional<Batch> batchIn(Message message) {
        if (message instanceof PrePrepare proposal) {
            return proposal.batch();
        } else if (message instanceof MinPrepare proposal) {
            return proposal.batch();
        }
        return message instanceof BatchBody body ? Optional.of(body.batch()) : Optional.empty();
    }

    private static void addQuoted(ReplicaMessage message, List<Statement> all) {
        switch (message) {
            case MinCommit commit ->
                all.add(new Statement(commit.prepare(), commit.prepareUi().place()));
            case Checkpoint checkpoint -> {
                for (int i = 0; i < checkpoint.streams().size(); i++) {
                    ReplicaId of = new ReplicaId(i);
                    checkpoint
                            .streams()
                            .get(i)
                            .left()
                            .ifPresent(left -> all.add(new Statement(
                                    new MinViewChange(of, left.view()),
                                    left.ui().place())));
                }
            }
            case ViewChange viewChange -> {
                addSigned(viewChange.stable().checkpoints(), all);
                for (PreparedCertificate prepared : viewChange.prepared()) {
                    addSigned(List.of(prepared.proposal()), all);
                    addSigned(prepared.prepares(), all);
                }
            }
            case NewView newView -> {
                addSigned(newView.viewChanges(), all);
                addSigned(newView.proposals(), all);
            }
            case Stable stable -> addSigned(stable.certificate().checkpoints(), all);
            case MinStarts starts -> addSigned(starts.certificate().checkpoints(), all);
            case Handover handover -> addSigned(handover.certificate().checkpoints(), all);
            case MinBegin begin -> addSigned(begin.accepts(), all);
            default ->
                batchIn(message).flatMap(Batch::ofReplica).ifPresent(ordered -> {
                    // Only a REJOIN is signed. Anybody may put a certificate into a batch, in any name.
                    if (ordered instanceof Rejoin) {
                        all.add(new Statement(ordered, 0));
                    }
                    addQuoted(ordered, all);
                });
        }
    }

    /** The CHECKPOINT for the state with which an epoch begins has no signature, and is nobody's statement. */
    private static void addSigned(List<? extends Signed<? extends ReplicaMessage>> quoted, List<Statement> all) {
        for (Signed<? extends ReplicaMessage> signed : quoted) {
            if (!(signed.message() instanceof Checkpoint && signed.signature().isEmpty())) {
                all.add(new Statement(signed.message(), 0));
                addQuoted(signed.message(), all);
            }
        }
    }

    @Override
    public String toString() {
        return message + (place == 0 ? "" : " with counter " + place);
    }
}
