package dev.quorate.core.minbft;

import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.ReplicaMessage;
import java.util.Optional;

/** The proposal that a PREPARE or COMMIT votes for, with its counter in the primary's stream. */
record Vote(MinPrepare prepare, long counter) {
    /** The vote in the message with that counter; empty if the message is not a vote. */
    static Optional<Vote> in(ReplicaMessage message, long counter) {
        return MinMessages.proposalIn(message)
                .map(prepare -> new Vote(
                        prepare,
                        message instanceof MinCommit commit ? commit.prepareUi().place() : counter));
    }
}
