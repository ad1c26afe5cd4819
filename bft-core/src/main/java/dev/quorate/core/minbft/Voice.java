package dev.quorate.core.minbft;

import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Verified;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends this replica's messages with UIs. A message that has its UI cannot be taken back, not even by a crash. So the proposals
 * and beginnings that it depends on are made durable first. Otherwise a vote could outlive the only copy of its batch and block
 * every view change. Until then the message waits, and later ones behind it.
 */
final class Voice {
    private record Unsaid(Supplier<? extends ReplicaMessage> message, long restsOn) {}

    private final ReplicaParts parts;
    private final Consumer<Verified<ReplicaMessage>> said;
    /** How many records the next messages depend on, and how many of these are durable. */
    private long restsOn;

    private long durable;
    private final Deque<Unsaid> unsaid = new ArrayDeque<>();

    /** @param said gets each message with its UI, before any other replica does */
    Voice(ReplicaParts parts, Consumer<Verified<ReplicaMessage>> said) {
        this.parts = parts;
        this.said = said;
    }

    /** A record has been persisted on which the next messages may depend. */
    void restOn() {
        if (parts.sealer.keepsDrafts()) {
            restsOn++;
        }
    }

    /** Sends a message. It is created only when it gets its UI, because its content depends on that moment. */
    void say(Supplier<? extends ReplicaMessage> message) {
        if (parts.mode() == Mode.LEARNING) {
            parts.effects.add(
                    new Effect.Halt("it would say " + message.get() + ", and does not know what it said before"));
        } else if (unsaid.isEmpty() && durable >= restsOn) {
            said.accept(parts.sealer.seal(message.get()));
        } else {
            unsaid.add(new Unsaid(message, restsOn));
            parts.effects.add(new Effect.ReportKept(restsOn));
        }
    }

    /** Whether something waits. */
    boolean isWaiting() {
        return !unsaid.isEmpty();
    }

    /** What was to be persisted before is durable. */
    void onDurable(long ticket) {
        durable = Math.max(durable, ticket);
        while (!unsaid.isEmpty() && durable >= unsaid.element().restsOn) {
            said.accept(parts.sealer.seal(unsaid.remove().message.get()));
        }
    }
}
