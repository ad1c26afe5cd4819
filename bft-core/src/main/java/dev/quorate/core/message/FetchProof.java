package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateProof;
import dev.quorate.crypto.Bytes;
import java.util.Optional;

/**
 * FETCH-PROOF: a client asks one replica for a {@link StateProof} at its stable checkpoint.
 *
 * @param id the id of the client's request for a checkpoint
 * @param notBefore the oldest acceptable checkpoint: the result of that request
 * @param sinceEpoch the number of the oldest configuration whose HANDOVERs are wanted
 */
public record FetchProof(RequestId id, ProofQuery query, SequenceNumber notBefore, long sinceEpoch)
        implements ClientMessage {
    /**
     * Requests the key changes that accompany receipts, instead of a proof. It uses a request number that no checkpoint
     * request can have.
     */
    public static FetchProof ofKeyChanges(ClientId client, long session) {
        return new FetchProof(
                new RequestId(client, session, RequestId.QUESTION),
                new ProofQuery(Bytes.EMPTY, Optional.empty(), 1),
                SequenceNumber.ZERO,
                0);
    }

    @Override
    public ClientId client() {
        return id.client();
    }

    @Override
    public MessageType type() {
        return MessageType.FETCH_PROOF;
    }
}
