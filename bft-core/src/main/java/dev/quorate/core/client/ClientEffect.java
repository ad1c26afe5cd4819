package dev.quorate.core.client;

import dev.quorate.core.InvocationException;
import dev.quorate.core.MapChanges;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.Optional;

/** An action that the client protocol asks its driver to perform. */
public sealed interface ClientEffect {
    record Send(ReplicaId to, Verified<? extends ClientMessage> message) implements ClientEffect {}

    record SendToAll(Verified<? extends ClientMessage> message) implements ClientEffect {}

    /** Start or restart a timer. */
    record StartTimer(ClientTimer timer, Duration delay) implements ClientEffect {}

    record StopTimer(ClientTimer timer) implements ClientEffect {}

    /** An invocation has ended with a result, normally one that a quorum of replicas sent. */
    record Complete(long ticket, Result result) implements ClientEffect {}

    /** An invocation that asked for a receipt has ended with one. Any other result is a {@link Complete}. */
    record Receipted(long ticket, RequestId request, ReceiptContent receipt) implements ClientEffect {}

    /** A watch has ended with the changes that enough replicas reported. */
    record Watched(long ticket, MapChanges changes) implements ClientEffect {}

    /**
     * An invocation ended without a result.
     *
     * @param why what is wrong with the replica of a local read, or which replicas disagree
     */
    record Fail(long ticket, InvocationException.Reason reason, Optional<String> why) implements ClientEffect {
        public Fail(long ticket, InvocationException.Reason reason) {
            this(ticket, reason, Optional.empty());
        }
    }

    /** All parts of a large answer have arrived. The driver validates the frame like any other. This is an event's last effect. */
    record Downloaded(ReplicaId replica, Bytes frame) implements ClientEffect {}

    /** A replica's answer differs from the one that enough others vouch for: it is faulty. */
    record Contradicted(ReplicaId replica) implements ClientEffect {}
}
