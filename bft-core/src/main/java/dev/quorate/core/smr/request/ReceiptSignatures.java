package dev.quorate.core.smr.request;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Signs for receipts, and remembers what an external key has signed. Otherwise a client, or a replica that forwards its requests,
 * could occupy the signer with repeats, and so hold up the votes.
 *
 * <p>Bound: {@code S_c * W_c} signatures for each client, as many as it has kept results.
 */
final class ReceiptSignatures {
    private final Sealer sealer;
    private final long perClient;

    /** By the statement's digest, the least recently used first. */
    private final Map<ClientId, Map<Digest, Bytes>> signed = new TreeMap<>();

    ReceiptSignatures(Sealer sealer, Limits limits) {
        this.sealer = sealer;
        this.perClient = (long) limits.get(Limit.SESSIONS_PER_CLIENT) * limits.get(Limit.REQUESTS_PER_SESSION);
    }

    Bytes of(ClientId client, Digest statement) {
        if (!sealer.hasExternalKey()) {
            return sealer.signStatement(statement);
        }
        Map<Digest, Bytes> own = signed.computeIfAbsent(client, first -> new LinkedHashMap<>(4, 0.75f, true));
        Bytes signature = own.computeIfAbsent(statement, sealer::signStatement);
        if (own.size() > perClient) {
            own.remove(own.keySet().iterator().next());
        }
        return signature;
    }
}
