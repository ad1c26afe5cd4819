package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateProof;

/**
 * FETCH-PROOF: a client asks one replica for a {@link StateProof} at its stable checkpoint.
 *
 * @param id that of the client's request for a checkpoint
 * @param notBefore the oldest checkpoint that will do: the result of that request
 * @param sinceEpoch the number of the oldest configuration whose HANDOVERs are wanted
 */
public record FetchProof(RequestId id, ProofQuery query, SequenceNumber notBefore, long sinceEpoch)
        implements ClientMessage {

    @Override
    public ClientId client() {
        return id.client();
    }

    @Override
    public MessageType type() {
        return MessageType.FETCH_PROOF;
    }
}
