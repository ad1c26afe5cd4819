package dev.quorate.trace;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.smr.Notice;
import java.util.Optional;
import java.util.OptionalLong;

/** Something that happened in a run. Immutable; no component is null. */
public sealed interface TraceEvent {
    /** Returns the event's time, in nanoseconds since the run began. */
    long atNanos();

    /** Returns a human-readable description. */
    String inWords();

    /** What happens to a message. A message that the network duplicates arrives more than once. */
    enum MessageStep {
        SENT("sends"),
        DELIVERED("receives"),
        /** Lost in the network, or dropped because the receiver's queue was full. */
        DROPPED("never receives");

        private final String verb;

        MessageStep(String verb) {
            this.verb = verb;
        }
    }

    /** A step in the life of a message. */
    record OfMessage(long atNanos, MessageStep step, TraceMessage message) implements TraceEvent {
        @Override
        public String inWords() {
            String detail = message.description().isEmpty() ? "" : ": " + message.description();
            return step == MessageStep.SENT
                    ? message.from() + " sends " + message.label() + " to " + message.to() + detail
                    : message.to() + " " + step.verb + " " + message.label() + " from " + message.from();
        }
    }

    /** The kinds of events at a node. */
    enum NodeStep {
        EXECUTED("executes"),
        COMMITTED("commits"),
        VIEW_ENTERED("enters its view"),
        CHECKPOINT("takes a checkpoint"),
        CRASHED("goes down"),
        RESTARTED("restarts"),
        PAUSED("pauses"),
        RESUMED("goes on"),
        TIMER("has a timer run out"),
        FAULT_BEGINS("has a fault begin"),
        FAULT_ENDS("has a fault end"),
        INVOKED("is asked for an operation"),
        /**
         * The description is the call's name in {@link TraceMessage#calls}. A call may have several.
         *
         * @since 3.0
         */
        SUBMITTED("sends a call"),
        COMPLETED("has the result"),
        GAVE_UP("gives up"),
        VIOLATION("VIOLATES AN INVARIANT"),
        NOTE("notes");

        private final String words;

        NodeStep(String words) {
            this.words = words;
        }

        /** Returns the verb phrase for this step, as in "replica 1 <em>commits</em>". */
        public String words() {
            return words;
        }
    }

    /**
     * Something that happened at a node.
     *
     * @param subject pairs a start with its end: a fault's name or an invocation's ticket; otherwise empty
     * @param description human-readable details; may be empty
     */
    record OfNode(
            long atNanos,
            TraceNode node,
            NodeStep step,
            OptionalLong view,
            OptionalLong sequenceNumber,
            String subject,
            String description)
            implements TraceEvent {

        /** The maximum length of a violation's description, in characters. Longer ones are truncated. */
        public static final int MAX_VIOLATION = 10_000;

        public OfNode {
            subject = TraceMessage.shortened(subject);
            description = step == NodeStep.VIOLATION
                    ? description.substring(0, Math.min(description.length(), MAX_VIOLATION))
                    : TraceMessage.shortened(description);
        }

        /** Creates an event with no view, sequence number or subject. */
        public static OfNode of(long atNanos, TraceNode node, NodeStep step, String description) {
            return new OfNode(atNanos, node, step, OptionalLong.empty(), OptionalLong.empty(), "", description);
        }

        /** Returns the event for a replica's notice, or empty if other events already cover it. */
        public static Optional<OfNode> of(long atNanos, TraceNode node, Notice notice) {
            return switch (notice) {
                case Notice.Committed committed ->
                    Optional.of(of(atNanos, node, NodeStep.COMMITTED, "batch " + committed.digest())
                            .in(committed.view())
                            .at(committed.sequenceNumber()));
                case Notice.ViewEntered entered ->
                    Optional.of(of(atNanos, node, NodeStep.VIEW_ENTERED, "the primary is " + entered.primary())
                            .in(entered.view()));
                case Notice.RequestExecuted _, Notice.BatchScheduled _ -> Optional.empty();
                default -> Optional.of(of(atNanos, node, NodeStep.NOTE, notice.toString()));
            };
        }

        public OfNode in(View v) {
            return new OfNode(atNanos, node, step, OptionalLong.of(v.number()), sequenceNumber, subject, description);
        }

        public OfNode at(SequenceNumber s) {
            return new OfNode(atNanos, node, step, view, OptionalLong.of(s.value()), subject, description);
        }

        public OfNode about(String name) {
            return new OfNode(atNanos, node, step, view, sequenceNumber, name, description);
        }

        @Override
        public String inWords() {
            StringBuilder words = new StringBuilder(node + " " + step.words());
            view.ifPresent(v -> words.append(", view ").append(v));
            sequenceNumber.ifPresent(s -> words.append(", s=").append(s));
            if (!subject.isEmpty()) {
                words.append(", ").append(subject);
            }
            return words.append(description.isEmpty() ? "" : ": " + description).toString();
        }
    }
}
