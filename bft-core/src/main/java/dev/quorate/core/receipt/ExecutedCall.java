package dev.quorate.core.receipt;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The verified content of a {@link Receipt}. Position and index identify one execution: two receipts that share them are about
 * the same call.
 *
 * @param epoch the number of the epoch in which the replicas signed
 * @param signers the numbers of the replicas whose signatures were verified
 * @param position the position of the call's batch
 * @param index the call's index in its batch
 * @param time the agreed time at which the call ran
 * @param clientName the name that the client had then
 * @param key the SHA-256 of the call's idempotency key ({@link CallKey}), if it had one
 * @param operation the client's payload, without the key
 * @param outcome {@code RETURNED} means only that the service has replied, perhaps with a declared exception. {@code DecodedCall} tells these apart
 * @param value the result, or the reason for a refusal
 */
public record ExecutedCall(
        long epoch,
        List<Integer> signers,
        SequenceNumber position,
        int index,
        Instant time,
        ClientId client,
        Optional<String> clientName,
        int serviceVersion,
        Optional<Digest> key,
        Bytes operation,
        CallKey.Outcome.Kind outcome,
        Bytes value) {
    public ExecutedCall {
        signers = List.copyOf(signers);
    }
}
