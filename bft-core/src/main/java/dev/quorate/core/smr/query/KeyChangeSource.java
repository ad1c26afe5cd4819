package dev.quorate.core.smr.query;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.request.Uploads;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Answers FETCH-PROOFs with the {@link KeyChange}s that receipts carry. The mode does not matter, because checkers verify them.
 *
 * <p>Bound: a client gets {@value #BYTES_IN_AN_INTERVAL} bytes in a status interval.
 */
final class KeyChangeSource {
    private static final int BYTES_IN_AN_INTERVAL = 1 << 20;

    /** What an answer costs even if it is smaller. */
    private static final int LEAST_BYTES = 16 << 10;

    private final ClusterConfig config;
    private final ReplicaId self;
    private final Uploads uploads;
    private final Effects effects;

    /** What each client was given in this interval, in bytes. */
    private final Map<ClientId, Integer> given = new TreeMap<>();

    private NavigableMap<Long, List<Bytes>> handovers = new TreeMap<>();
    private Optional<Bytes> beforeHandovers = Optional.empty();

    /** Null until a client asks for it. */
    private Result offer;

    KeyChangeSource(ClusterConfig config, ReplicaId self, Uploads uploads, Effects effects) {
        this.config = config;
        this.self = self;
        this.uploads = uploads;
        this.effects = effects;
    }

    /** Takes the {@linkplain dev.quorate.core.smr.Event.Recovered#handovers handovers} that record the changes. */
    void recall(NavigableMap<Long, List<Bytes>> earlier, Optional<Bytes> before) {
        handovers = earlier;
        beforeHandovers = before;
    }

    void onFetch(Verified<FetchProof> received) {
        RequestId id = received.message().id();
        if (!id.isQuestion()) {
            effects.reject(RejectionReason.UNEXPECTED, received);
            return;
        } else if (given.getOrDefault(id.client(), 0) >= BYTES_IN_AN_INTERVAL) {
            effects.reject(RejectionReason.QUOTA_EXCEEDED, received);
            return;
        }
        Result answer = offer();
        given.merge(id.client(), Math.max(answer.value().length(), LEAST_BYTES), Integer::sum);
        uploads.send(id, new ProofReply(self, id, answer));
    }

    private Result offer() {
        if (offer == null) {
            List<Bytes> frames =
                    handovers.values().stream().flatMap(List::stream).toList();
            offer = Result.ok(KeyChange.offer(config, beforeHandovers, frames));
        }
        return offer;
    }

    /** A status interval has passed. */
    void onTick() {
        given.clear();
    }
}
