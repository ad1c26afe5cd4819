package dev.quorate.core.message;

import dev.quorate.core.ClientId;

/**
 * FETCH-PROOF: a client asks one replica for the proof of the replicas' keys, which its receipts carry.
 *
 * @param id a {@linkplain RequestId#isQuestion question}. With any other, a client of release 1.0 asks for entries, and is refused
 */
public record FetchProof(RequestId id) implements ClientMessage {
    /** Requests the key changes that accompany receipts. */
    public static FetchProof ofKeyChanges(ClientId client, long session) {
        return new FetchProof(new RequestId(client, session, RequestId.QUESTION));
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
