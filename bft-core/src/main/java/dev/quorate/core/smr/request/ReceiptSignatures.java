package dev.quorate.core.smr.request;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.policy.admission.FairQueue;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Signs for receipts. An external key may be slow, and the votes need it too. So clients take turns for it, and what it has signed is
 * remembered.
 *
 * <p>Bound: for each client, {@code S_c * W_c} signatures and as many waiting receipts, which is how many results it can have kept.
 */
final class ReceiptSignatures {
    /** A reply that waits for its signature. */
    record Owed(RequestId request, boolean isWhole) {}

    /** Equal for all receipts, and large enough to be divided among the clients. */
    private static final int WEIGHT = 1 << 16;

    private final Sealer sealer;
    private final long perClient;
    private final FairQueue<Owed> queue = new FairQueue<>();

    /** By the statement's digest, the least recently used first. */
    private final Map<ClientId, Map<Digest, Bytes>> signed = new TreeMap<>();

    ReceiptSignatures(Sealer sealer, Limits limits) {
        this.sealer = sealer;
        this.perClient = (long) limits.get(Limit.SESSIONS_PER_CLIENT) * limits.get(Limit.REQUESTS_PER_SESSION);
    }

    /** Returns the signature if it costs no wait. Otherwise the reply is owed until its turn. */
    Optional<Bytes> signOrOwe(Owed reply, Digest statement) {
        ClientId client = reply.request().client();
        if (!sealer.hasExternalKey()) {
            return Optional.of(sealer.signStatement(statement));
        } else if (signedFor(client).containsKey(statement)) {
            return Optional.of(sign(client, statement));
        }
        queue.add(client, reply, WEIGHT);
        Set<Owed> own = queue.sessionsOf(client);
        if (own.size() > perClient) {
            queue.remove(client, own.iterator().next());
        }
        return Optional.empty();
    }

    boolean owesAny() {
        return !queue.isEmpty();
    }

    /** Takes the reply whose turn it is. One must be owed. */
    Owed next() {
        Owed first = queue.first((client, bytes) -> false);
        queue.take(first.request().client(), first, WEIGHT);
        return first;
    }

    /** May wait for the signer. */
    Bytes sign(ClientId client, Digest statement) {
        Map<Digest, Bytes> own = signedFor(client);
        Bytes signature = own.computeIfAbsent(statement, sealer::signStatement);
        if (own.size() > perClient) {
            own.remove(own.keySet().iterator().next());
        }
        return signature;
    }

    private Map<Digest, Bytes> signedFor(ClientId client) {
        return signed.computeIfAbsent(client, first -> new LinkedHashMap<>(4, 0.75f, true));
    }
}
