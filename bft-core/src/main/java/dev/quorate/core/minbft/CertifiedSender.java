package dev.quorate.core.minbft;

import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Drafts;
import dev.quorate.core.wire.Verified;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Has the USIG certify this replica's messages, in the order in which they are sent (rule 5 of docs/minbft.md).
 *
 * <p>If the counter survives a crash, a message with a UI cannot be taken back. So its {@linkplain Drafts draft} is stored first.
 * The log keeps its order, so the proposal that a vote is for is durable by then, too. Other counters are lost or set back
 * together with the log, and certify at once.
 */
final class CertifiedSender {
    /** @param ticket the message may be certified once this is reported durable */
    private record Queued(ReplicaMessage message, long ticket) {}

    private final ReplicaParts parts;
    private final Consumer<Verified<ReplicaMessage>> certified;
    private final Deque<Queued> queue = new ArrayDeque<>();

    private long drafts;
    private long durable;

    /** Whether a report has been requested since the last message was certified, because the USIG is full. */
    private boolean awaitsRoom;

    /** @param certified gets each message with its UI, before any other replica does */
    CertifiedSender(ReplicaParts parts, Consumer<Verified<ReplicaMessage>> certified) {
        this.parts = parts;
        this.certified = certified;
    }

    void send(ReplicaMessage message) {
        if (parts.mode() == Mode.LEARNING) {
            parts.effects.add(new Effect.Halt("it would send " + message + ", although it has lost its store"));
            return;
        }
        if (parts.sealer.needsDrafts()) {
            persistDraft(message);
            parts.effects.add(new Effect.ReportKept(++drafts));
        }
        queue.add(new Queued(message, drafts));
        if (queue.size() == 1) {
            certifyDurable();
        }
    }

    /** Whether a message waits for its UI. */
    boolean isWaiting() {
        return !queue.isEmpty();
    }

    /** All records that were persisted before {@code ticket} was requested are durable. */
    void onDurable(long ticket) {
        durable = Math.max(durable, ticket);
        certifyDurable();
    }

    private void certifyDurable() {
        while (!queue.isEmpty() && queue.element().ticket() <= durable) {
            if (!parts.sealer.canCertify()) {
                // The USIG has room again once the messages that it has certified are durable.
                if (!awaitsRoom) {
                    awaitsRoom = true;
                    parts.effects.add(new Effect.ReportKept(durable));
                }
                return;
            }
            awaitsRoom = false;
            certified.accept(parts.sealer.seal(queue.remove().message()));
        }
    }

    /** Records are about to be discarded: stores the drafts again that have no UI yet. */
    void persistAgain() {
        if (!queue.isEmpty() && parts.sealer.needsDrafts()) {
            queue.forEach(waiting -> persistDraft(waiting.message()));
        }
    }

    private void persistDraft(ReplicaMessage message) {
        parts.effects.add(new Effect.Persist(parts.window.low(), parts.sealer.draft(message)));
    }
}
