package dev.quorate.simulator.byzantine.grammar;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.ViewChange;
import java.util.Optional;

/** The view and the position that a message is about, where it names them. */
public record Subject(Optional<View> view, Optional<SequenceNumber> position) {
    public static Subject of(Message message) {
        return switch (message) {
            case PrePrepare m -> of(m.view(), m.sequenceNumber());
            case Prepare m -> of(m.view(), m.sequenceNumber());
            case Commit m -> of(m.view(), m.sequenceNumber());
            case MinPrepare m -> of(m.view(), m.sequenceNumber());
            case MinCommit m -> of(m.prepare());
            case Checkpoint m -> new Subject(Optional.empty(), Optional.of(m.sequenceNumber()));
            case ReqViewChange m -> of(m.view());
            case ViewChange m -> of(m.view());
            case NewView m -> of(m.view());
            case MinViewChange m -> of(m.view());
            case MinNewView m -> of(m.view());
            case MinAccept m -> of(m.view());
            case MinBegin m -> of(m.beginning().view());
            default -> new Subject(Optional.empty(), Optional.empty());
        };
    }

    private static Subject of(View view, SequenceNumber position) {
        return new Subject(Optional.of(view), Optional.of(position));
    }

    private static Subject of(View view) {
        return new Subject(Optional.of(view), Optional.empty());
    }
}
