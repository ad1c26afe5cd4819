package dev.quorate.trace;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A message from one node to another. A broadcast appears as one message per receiver.
 *
 * @param id a unique id, shared by the message's send and arrival events
 * @param type the message type, such as {@code PRE_PREPARE}
 * @param view the message's view, if any
 * @param sequenceNumber the message's position, if any
 * @param description a short, human-readable description
 * @param calls names the requests and reads that it carries or answers. Since 3.0
 */
public record TraceMessage(
        long id,
        TraceNode from,
        TraceNode to,
        String type,
        OptionalLong view,
        OptionalLong sequenceNumber,
        String description,
        List<String> calls) {

    /** The maximum length of a description, in characters. Longer ones are truncated. */
    public static final int MAX_DESCRIPTION = 240;

    public TraceMessage {
        description = shortened(description);
        calls = List.copyOf(calls);
    }

    /** Creates a message that concerns no call. */
    public TraceMessage(
            long id,
            TraceNode from,
            TraceNode to,
            String type,
            OptionalLong view,
            OptionalLong sequenceNumber,
            String description) {
        this(id, from, to, type, view, sequenceNumber, description, List.of());
    }

    /** Creates the trace of a protocol message, using its {@code toString()} as the description. */
    public static TraceMessage of(long id, TraceNode from, TraceNode to, Message message) {
        Message subject = message instanceof MinCommit commit ? commit.prepare() : message;
        Object view = component(subject, View.class, "view");
        Object position = component(subject, SequenceNumber.class, "sequenceNumber");
        return new TraceMessage(
                id,
                from,
                to,
                message.type().name(),
                view instanceof View v ? OptionalLong.of(v.number()) : OptionalLong.empty(),
                position instanceof SequenceNumber s ? OptionalLong.of(s.value()) : OptionalLong.empty(),
                message.toString(),
                callsIn(subject));
    }

    /**
     * Returns the {@link #calls} of a protocol message.
     *
     * @since 3.0
     */
    public static List<String> callsIn(Message message) {
        return switch (message) {
            case Request request -> List.of(nameOf(request.id()));
            case Reply reply -> List.of(nameOf(reply.request()));
            case Read read -> List.of("read " + read.id());
            case ReadReply reply -> List.of("read " + reply.read());
            case PrePrepare proposal -> namesIn(proposal.batch());
            case MinPrepare proposal -> namesIn(proposal.batch());
            default -> List.of();
        };
    }

    private static List<String> namesIn(Optional<Batch> batch) {
        return batch.stream()
                .flatMap(whole -> whole.requests().stream())
                .map(request -> nameOf(request.id()))
                .toList();
    }

    /** Requests and reads are numbered apart. */
    private static String nameOf(RequestId request) {
        return "request " + request;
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
