package dev.quorate.core.smr.policy.primary;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.Work;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.policy.link.Sources;
import dev.quorate.core.smr.policy.timeout.RenewalDelay;
import dev.quorate.core.smr.view.Synchronizer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps renewals from outrunning a correct replica. Byzantine replicas can help the others to end one epoch after another without it, and
 * then withhold their own replies. Clients wait for a quorum, so they need that replica's reply.
 *
 * <p>A <i>laggard</i> is a connected replica that has not shown the epoch's first state. The one that has just rejoined is none, so a
 * single Byzantine replica cannot both end the epochs and pose as their laggard. Once {@code n} epochs in a row have ended with a
 * laggard, and while there is one, the {@link RenewalDelay} doubles with each epoch, and a retransmitted request is {@link Work} even if
 * it has a result here.
 *
 * <p>An epoch that has lasted for the longest view timeout has outrun nobody, so it has no laggard. Otherwise a silent replica would turn
 * its peers' occasional rejoins against them.
 *
 * <p>Bound: one request for each of {@code S_c} sessions of a client.
 */
public final class Laggards {
    /** Only prevents an overflow. */
    private static final int MAX_DOUBLINGS = 20;

    private record Repetition(RequestId request, long expiresAt) {}

    private final ClusterConfig config;
    private final Sources peers;
    private final Execution execution;
    private final RenewalDelay delay;
    private final Readings readings;

    private final Set<ReplicaId> caughtUp = new TreeSet<>();
    private final Map<ClientId, Map<Long, Repetition>> repetitions = new TreeMap<>();

    /** How many epochs in a row have ended with a laggard. */
    private int epochs;

    public Laggards(ClusterConfig config, Sources peers, Execution execution, RenewalDelay delay, Readings readings) {
        this.config = config;
        this.peers = peers;
        this.execution = execution;
        this.delay = delay;
        this.readings = readings;
    }

    public int carryover() {
        return exist() ? Math.min(epochs + 1, config.n() + MAX_DOUBLINGS - 1) : 0;
    }

    public void inherit(int epochsWithLaggard) {
        epochs = epochsWithLaggard;
    }

    public void onPeerExecuted(ReplicaId peer, SequenceNumber executed) {
        if (!execution.isBeforeEpoch(executed)) {
            caughtUp.add(peer);
        }
    }

    /** A client has sent a request to all replicas. It does so again within its timeout if it still waits. */
    public void onRepeated(RequestId request) {
        if (!keepsRepetitions()) {
            return;
        }
        Map<Long, Repetition> sessions = repetitions.computeIfAbsent(request.client(), client -> new TreeMap<>());
        Repetition known = sessions.get(request.session());
        if (known == null
                ? sessions.size() < config.limits().get(Limit.SESSIONS_PER_CLIENT)
                : request.number() <= known.request().number()) {
            sessions.put(
                    request.session(),
                    new Repetition(request, readings.ticks() + config.limits().ticks(Limit.CLIENT_TIMEOUT)));
        }
    }

    /**
     * A replica that lacks the first state always keeps retransmitted requests, to answer them after its transfer. Byzantine replicas
     * could hold its own {@link #epochs} at zero by ending each epoch right after that transfer.
     */
    private boolean keepsRepetitions() {
        return execution.lacksFirstState() || doublings() > 0;
    }

    private int doublings() {
        return epochs >= config.n() && exist() ? epochs - config.n() + 1 : 0;
    }

    /** A status interval has passed. */
    public void onTick() {
        delay.stretch(doublings());
        if (!keepsRepetitions()) {
            repetitions.clear();
        }
        repetitions
                .values()
                .forEach(sessions -> sessions.values().removeIf(last -> readings.ticks() > last.expiresAt()));
    }

    /** The requests that may lack a laggard's reply. */
    public List<RequestId> unanswered() {
        return repetitions.values().stream()
                .flatMap(sessions -> sessions.values().stream())
                .map(Repetition::request)
                .toList();
    }

    /** Those of them that count as work. */
    public List<RequestId> awaited() {
        return doublings() > 0 ? unanswered() : List.of();
    }

    private boolean exist() {
        if (readings.ticks() >= Synchronizer.longestTimeoutTicks(config.limits())) {
            return false;
        }
        return execution.lacksFirstState()
                || peers.all().stream()
                        .filter(peers.isConnected())
                        .anyMatch(peer -> !caughtUp.contains(peer) && !delay.hasJustRejoined(peer));
    }
}
