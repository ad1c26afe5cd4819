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
        if (message instanceof PrePrepare m) {
            return of(m.view(), m.sequenceNumber());
        } else if (message instanceof Prepare m) {
            return of(m.view(), m.sequenceNumber());
        } else if (message instanceof Commit m) {
            return of(m.view(), m.sequenceNumber());
        } else if (message instanceof MinPrepare m) {
            return of(m.view(), m.sequenceNumber());
        } else if (message instanceof MinCommit m) {
            return of(m.prepare());
        } else if (message instanceof Checkpoint m) {
            return new Subject(Optional.empty(), Optional.of(m.sequenceNumber()));
        }
        return new Subject(viewOfChange(message), Optional.empty());
    }

    private static Subject of(View view, SequenceNumber position) {
        return new Subject(Optional.of(view), Optional.of(position));
    }

    private static Optional<View> viewOfChange(Message message) {
        if (message instanceof ReqViewChange m) {
            return Optional.of(m.view());
        } else if (message instanceof ViewChange m) {
            return Optional.of(m.view());
        } else if (message instanceof NewView m) {
            return Optional.of(m.view());
        } else if (message instanceof MinViewChange m) {
            return Optional.of(m.view());
        } else if (message instanceof MinNewView m) {
            return Optional.of(m.view());
        } else if (message instanceof MinAccept m) {
            return Optional.of(m.view());
        } else if (message instanceof MinBegin m) {
            return Optional.of(m.beginning().view());
        }
        return Optional.empty();
    }
}
