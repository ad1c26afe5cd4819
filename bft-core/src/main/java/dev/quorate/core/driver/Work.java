package dev.quorate.core.driver;

import dev.quorate.core.message.Message;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.concurrent.CompletableFuture;

/** An item queued for a round. */
sealed interface Work {
    /** A valid message. */
    record Received(Verified<? extends Message> message, Inbox.Channel source) implements Work {}

    /** A proposal reassembled from {@code last} and earlier stripes. */
    record Restored(Verified<Stripe> last, Validation proposal) implements Work {}

    /** A PREPARE that is verified only if its vote is needed. */
    record Unverified(Prepare claimed, Bytes frame, Inbox inbox) implements Work {}

    /**
     * Any other event for the protocol.
     *
     * @param done runs once the event's effects are applied, or the event is dropped
     */
    record Happened(Event event, Runnable done) implements Work {}

    /** A request to compare the service with those of the peers. */
    record Compare() implements Work {}

    /** A request for the replica's status. */
    record Query(CompletableFuture<ProtocolStatus> answer) implements Work {}
}
