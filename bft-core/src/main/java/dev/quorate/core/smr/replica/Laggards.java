package dev.quorate.core.smr.replica;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Work;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.execution.RenewalDelay;
import dev.quorate.core.smr.fetch.Sources;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps renewals from outrunning a correct replica. Byzantine replicas can help the others to end one epoch after another without it, and
 * then withhold their own replies. In MinBFT, or with fast reads, clients need that replica's reply.
 *
 * <p>A <i>laggard</i> is a connected replica that has not shown the epoch's first state. The one that has just rejoined is none, so a
 * single Byzantine replica cannot play both parts. Once {@code n} epochs in a row have ended with a laggard, and while there is one,
 * the {@link RenewalDelay} doubles with each epoch, and a retransmitted request is {@link Work} even if it has a result here.
 *
 * <p>Bound: one request for each client.
 */
final class Laggards {
    private static final int MAX_DOUBLINGS = 6;

    private static final Comparator<RequestId> OLDEST_FIRST =
            Comparator.comparingLong(RequestId::session).thenComparingLong(RequestId::number);

    private record Repetition(RequestId request, long expiresAt) {}

    private final ClusterConfig config;
    private final Sources peers;
    private final Execution execution;
    private final RenewalDelay delay;

    private final Set<ReplicaId> caughtUp = new TreeSet<>();
    private final Map<ClientId, Repetition> repetitions = new TreeMap<>();

    /** How many epochs in a row have ended with a laggard. */
    private int epochs;

    private long tick;

    Laggards(ClusterConfig config, Sources peers, Execution execution, RenewalDelay delay) {
        this.config = config;
        this.peers = peers;
        this.execution = execution;
        this.delay = delay;
    }

    int carryover() {
        boolean needsAllReplies = config.usig().isPresent() || config.fastReads();
        return needsAllReplies && exist() ? Math.min(epochs + 1, config.n() + MAX_DOUBLINGS - 1) : 0;
    }

    void inherit(int epochsWithLaggard) {
        epochs = epochsWithLaggard;
    }

    void onPeerExecuted(ReplicaId peer, SequenceNumber executed) {
        if (!execution.isBeforeEpoch(executed)) {
            caughtUp.add(peer);
        }
    }

    /** A client has sent a request to all replicas. It does so again within its timeout if it still waits. */
    void onRepeated(RequestId request) {
        Repetition known = repetitions.get(request.client());
        if (epochs >= config.n() && (known == null || OLDEST_FIRST.compare(request, known.request()) <= 0)) {
            repetitions.put(
                    request.client(),
                    new Repetition(request, tick + config.limits().ticks(Limit.CLIENT_TIMEOUT)));
        }
    }

    /** A status interval has passed. */
    void onTick() {
        tick++;
        int doublings = epochs >= config.n() && exist() ? epochs - config.n() + 1 : 0;
        delay.stretch(doublings);
        repetitions.values().removeIf(last -> doublings == 0 || tick > last.expiresAt());
    }

    /** The requests that may lack a laggard's reply. */
    List<RequestId> unanswered() {
        return repetitions.values().stream().map(Repetition::request).toList();
    }

    private boolean exist() {
        return execution.lacksFirstState()
                || peers.all().stream()
                        .filter(peers.isConnected())
                        .anyMatch(peer -> !caughtUp.contains(peer) && !delay.hasJustRejoined(peer));
    }
}
