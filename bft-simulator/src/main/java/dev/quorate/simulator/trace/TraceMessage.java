package dev.quorate.simulator.trace;

import dev.quorate.core.message.Message;
import java.util.OptionalLong;

/**
 * A message in flight between two nodes.
 *
 * @deprecated use {@link dev.quorate.trace.TraceMessage}
 */
@Deprecated
public record TraceMessage(
        long id,
        TraceNode from,
        TraceNode to,
        String type,
        OptionalLong view,
        OptionalLong sequenceNumber,
        String description) {

    /** The length in characters at which descriptions are truncated. */
    public static final int MAX_DESCRIPTION = dev.quorate.trace.TraceMessage.MAX_DESCRIPTION;

    public TraceMessage {
        description = new dev.quorate.trace.TraceMessage(
                        id, Renamed.now(from), Renamed.now(to), type, view, sequenceNumber, description)
                .description();
    }

    /** Creates an entry for a protocol message, using its own description. */
    public static TraceMessage of(long id, TraceNode from, TraceNode to, Message message) {
        return Renamed.before(dev.quorate.trace.TraceMessage.of(id, Renamed.now(from), Renamed.now(to), message));
    }
}
