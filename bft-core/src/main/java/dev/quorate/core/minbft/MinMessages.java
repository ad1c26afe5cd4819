package dev.quorate.core.minbft;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType.Proof;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReplicaMessage;
import java.util.Optional;

/** Accessors for the fields that stream messages share. */
final class MinMessages {
    private MinMessages() {}

    /** Whether a message carries a UI, and so is part of its sender's stream. */
    static boolean isOfStream(Message message) {
        return message.type().proof() == Proof.UI;
    }

    /** The view of a message of a stream; view 0 for one of an earlier epoch. */
    static View viewOf(ReplicaMessage message) {
        if (message instanceof MinViewChange viewChange) {
            return viewChange.view();
        } else if (message instanceof MinNewView newView) {
            return newView.view();
        }
        return proposalIn(message).map(MinPrepare::view).orElse(View.ZERO);
    }

    /** The proposal that a vote is for: a PREPARE is the primary's own vote. Empty for other messages. */
    static Optional<MinPrepare> proposalIn(ReplicaMessage message) {
        if (message instanceof MinPrepare prepare) {
            return Optional.of(prepare);
        }
        return message instanceof MinCommit commit ? Optional.of(commit.prepare()) : Optional.empty();
    }

    /** The position that a vote is for; empty for other messages. */
    static Optional<SequenceNumber> positionOf(ReplicaMessage message) {
        return proposalIn(message).map(MinPrepare::sequenceNumber);
    }
}
