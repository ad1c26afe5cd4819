package dev.quorate.simulator.check.local;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.crypto.Digest;
import java.util.Optional;

/** What a proposal or a vote is for. */
record Ballot(View view, SequenceNumber at, Digest digest) {
    /** The ballot of a proposal or vote of either protocol; empty for other messages. */
    static Optional<Ballot> of(Message message) {
        return switch (message) {
            case Prepare m -> Optional.of(new Ballot(m.view(), m.sequenceNumber(), m.digest()));
            case Commit m -> Optional.of(new Ballot(m.view(), m.sequenceNumber(), m.digest()));
            case PrePrepare m -> Optional.of(new Ballot(m.view(), m.sequenceNumber(), m.digest()));
            case MinPrepare m -> Optional.of(new Ballot(m.view(), m.sequenceNumber(), m.digest()));
            case MinCommit m -> of(m.prepare());
            default -> Optional.empty();
        };
    }

    @Override
    public String toString() {
        return "batch " + digest + " at " + at + " in " + view;
    }
}
