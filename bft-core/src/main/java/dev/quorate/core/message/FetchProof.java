package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.util.Optional;

/**
 * FETCH-PROOF: a client asks one replica for the proof of the replicas' keys, which its receipts carry.
 *
 * @param id a {@linkplain RequestId#isQuestion question}. The other components keep the format of earlier releases, and replicas
 *     ignore them
 */
public record FetchProof(RequestId id, ProofQuery query, SequenceNumber notBefore, long sinceEpoch)
        implements ClientMessage {
    /** Requests the key changes that accompany receipts. */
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
