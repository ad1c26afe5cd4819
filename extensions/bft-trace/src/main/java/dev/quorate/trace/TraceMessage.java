package dev.quorate.trace;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import java.lang.reflect.RecordComponent;
import java.util.OptionalLong;

/**
 * A message from one node to another. A broadcast appears as one message per receiver.
 *
 * @param id a unique id, shared by the message's send and arrival events
 * @param type the message type, such as {@code PRE_PREPARE}
 * @param view the message's view, if any
 * @param sequenceNumber the message's position, if any
 * @param description a short, human-readable description
 */
public record TraceMessage(
        long id,
        TraceNode from,
        TraceNode to,
        String type,
        OptionalLong view,
        OptionalLong sequenceNumber,
        String description) {

    /** The maximum length of a description, in characters. Longer ones are truncated. */
    public static final int MAX_DESCRIPTION = 240;

    public TraceMessage {
        description = shortened(description);
    }

    /** Creates the trace of a protocol message, using its {@code toString()} as the description. */
    public static TraceMessage of(long id, TraceNode from, TraceNode to, Message message) {
        Object view = component(message, View.class, "view");
        Object position = component(message, SequenceNumber.class, "sequenceNumber");
        return new TraceMessage(
                id,
                from,
                to,
                message.type().name(),
                view instanceof View v ? OptionalLong.of(v.number()) : OptionalLong.empty(),
                position instanceof SequenceNumber s ? OptionalLong.of(s.value()) : OptionalLong.empty(),
                message.toString());
    }

    /**
     * Messages are records whose components are named alike, so that this holds for every type of message, those of
     * protocols yet to come included. Null if the message has no such component.
     */
    private static Object component(Message message, Class<?> type, String name) {
        if (message.getClass().isRecord()) {
            for (RecordComponent component : message.getClass().getRecordComponents()) {
                if (component.getType() == type && component.getName().equals(name)) {
                    try {
                        return component.getAccessor().invoke(message);
                    } catch (ReflectiveOperationException e) {
                        throw new IllegalStateException("cannot read " + name + " of " + message.type(), e);
                    }
                }
            }
        }
        return null;
    }

    static String shortened(String text) {
        return text.length() <= MAX_DESCRIPTION ? text : text.substring(0, MAX_DESCRIPTION - 1) + "…";
    }

    /** The type and what it is about, such as {@code PREPARE (view 0, s=17)}. */
    String label() {
        StringBuilder label = new StringBuilder(type.replace('_', '-'));
        if (view.isPresent() || sequenceNumber.isPresent()) {
            label.append(" (");
            view.ifPresent(v -> label.append("view ").append(v));
            sequenceNumber.ifPresent(
                    s -> label.append(view.isPresent() ? ", " : "").append("s=").append(s));
            label.append(')');
        }
        return label.toString();
    }
}
