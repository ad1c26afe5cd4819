package dev.quorate.core.client.link;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientParts;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.Request;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/** What every part of a client needs to reach the replicas of the current epoch. */
public final class Links {
    /** More bytes than this are <i>bulk</i>. TCP sends about as much before it waits for a round trip. */
    public static final int BULK_BYTES = 16 << 10;

    private static final int KEPT_QUESTIONS = 16;

    public final ClientId self;
    /** The id that the session first proposes. Watches and credits keep it, because eviction affects only requests. */
    public final long firstSession;

    public final ClientParts parts;
    public final CallTimes times = new CallTimes();
    public final Probes probes = new Probes(this);
    public final Seen seen = new Seen();
    public final Downloads downloads;
    public final UnvouchedBytes unvouched;

    private final Set<ReplicaId> disconnected = new TreeSet<>();
    /** The questions that were sent last, oldest first. */
    private final SequencedMap<Request, Verified<Request>> questions =
            new LinkedHashMap<>(2 * KEPT_QUESTIONS, 1, /* accessOrder= */ true);

    private ClusterConfig config;
    private List<ReplicaId> replicas;
    private Sealer sealer;

    /** @param held counts the {@link UnvouchedBytes} of a replica */
    public Links(
            ClientId self,
            long firstSession,
            ClientParts parts,
            Downloads.Awaiting awaiting,
            ToLongFunction<ReplicaId> held) {
        this.self = self;
        this.firstSession = firstSession;
        this.parts = parts;
        this.downloads = new Downloads(this, awaiting);
        this.unvouched = new UnvouchedBytes(this, held);
    }

    /** Begins an epoch. All measurements are reset, because the replicas may have moved. */
    public void configure(ClusterConfig inForce, Sealer by) {
        config = inForce;
        replicas = config.replicas().stream().map(ClusterConfig.ReplicaInfo::id).toList();
        sealer = by;
        questions.clear();
        disconnected.clear();
        times.configure(config);
        probes.startOver();
        seen.startOver();
        downloads.startOver();
    }

    public ClusterConfig config() {
        return config;
    }

    public Sealer sealer() {
        return sealer;
    }

    public <M extends ClientMessage> Verified<M> seal(M message) {
        return sealer.seal(message);
    }

    /** Signs a {@link Question}, unless it was sent lately. Timers and reconnections repeat them, and an external signer is slow. */
    public Verified<Request> seal(Request question) {
        Verified<Request> sealed = questions.computeIfAbsent(question, sealer::seal);
        if (questions.size() > KEPT_QUESTIONS) {
            questions.pollFirstEntry();
        }
        return sealed;
    }

    public List<ReplicaId> replicas() {
        return replicas;
    }

    /** {@code n-f}: how many replicas the client can wait for. */
    public int available() {
        return config.n() - config.f();
    }

    /** {@code w}: how many replicas have to send the same result of a request. */
    public int replyQuorum() {
        return parts.requestQuorum(quorums());
    }

    public QuorumSystem quorums() {
        return QuorumSystem.of(config.protocol(), config.n());
    }

    /** How many replicas have a channel that is not known to be broken. */
    public int connected() {
        return config.n() - disconnected.size();
    }

    public boolean isDisconnected(ReplicaId replica) {
        return disconnected.contains(replica);
    }

    public void onConnected(ReplicaId replica) {
        disconnected.remove(replica);
    }

    public void onDisconnected(ReplicaId replica) {
        disconnected.add(replica);
        downloads.onDisconnected(replica);
    }
}
