package dev.quorate.simulator.trace;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.smr.Notice;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Something that happened in a run.
 *
 * @deprecated use {@link dev.quorate.trace.TraceEvent}
 */
@Deprecated
public sealed interface TraceEvent {
    /** Returns the time in nanoseconds since the run began. */
    long atNanos();

    /** Returns a description of this event. */
    default String inWords() {
        return Renamed.now(this).inWords();
    }

    /** What happens to a message. */
    enum MessageStep {
        SENT,
        DELIVERED,
        DROPPED
    }

    /** A step in the life of a message. */
    record OfMessage(long atNanos, MessageStep step, TraceMessage message) implements TraceEvent {}

    /** The kinds of events at a node. */
    enum NodeStep {
        EXECUTED,
        COMMITTED,
        VIEW_ENTERED,
        CHECKPOINT,
        CRASHED,
        RESTARTED,
        PAUSED,
        RESUMED,
        TIMER,
        FAULT_BEGINS,
        FAULT_ENDS,
        INVOKED,
        COMPLETED,
        GAVE_UP,
        VIOLATION,
        NOTE;

        /** Returns the verb for this step, as in "replica 1 <em>commits</em>". */
        public String words() {
            return Renamed.now(this).words();
        }
    }

    /** Something that happened at a node. */
    record OfNode(
            long atNanos,
            TraceNode node,
            NodeStep step,
            OptionalLong view,
            OptionalLong sequenceNumber,
            String subject,
            String description)
            implements TraceEvent {

        /** The longest explanation of a violation, in characters. */
        public static final int MAX_VIOLATION = dev.quorate.trace.TraceEvent.OfNode.MAX_VIOLATION;

        public OfNode {
            dev.quorate.trace.TraceEvent.OfNode cut = new dev.quorate.trace.TraceEvent.OfNode(
                    atNanos, Renamed.now(node), Renamed.now(step), view, sequenceNumber, subject, description);
            subject = cut.subject();
            description = cut.description();
        }

        /** Creates an event without a view, sequence number or subject. */
        public static OfNode of(long atNanos, TraceNode node, NodeStep step, String description) {
            return new OfNode(atNanos, node, step, OptionalLong.empty(), OptionalLong.empty(), "", description);
        }

        /** Converts a replica's notice, or returns empty if other events already cover it. */
        public static Optional<OfNode> of(long atNanos, TraceNode node, Notice notice) {
            return dev.quorate.trace.TraceEvent.OfNode.of(atNanos, Renamed.now(node), notice)
                    .map(Renamed::before);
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
    }
}
