package dev.quorate.simulator.byzantine.grammar;

import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.wire.Verified;
import java.util.List;

/** What a faulty replica has seen, in this epoch or an earlier one. */
@FunctionalInterface
public interface Knowledge {
    /** The messages of one type, the oldest first. */
    List<Verified<? extends Message>> of(MessageType type);
}
