package dev.quorate.core.smr.query;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.ProofDraft;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.request.Uploads;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Answers FETCH-PROOFs from the state at the stable checkpoint. A request waits until that is as new as it demands. The mode does
 * not matter, because the client verifies the proof. A client that wants receipts gets the {@link KeyChange}s here, at once.
 *
 * <p>Bounds: {@value #MAX_WAITING} requests wait, each for {@code clientTimeoutMillis} at most. A client may have {@code W_c} of
 * them, and no more than it leaves free. One proof is read at a time, and clients take turns. A client that has got {@value
 * #BYTES_IN_AN_INTERVAL} bytes in a status interval waits for the next.
 */
final class ProofSource {
    static final int MAX_WAITING = 1024;
    static final int BYTES_IN_AN_INTERVAL = 1 << 20;

    /** What an answer costs even if it is smaller. */
    static final int LEAST_BYTES = 16 << 10;

    private static final Result NO_MAP = Result.refused(Bytes.wrap(
            "the state has no map to prove entries of: it is empty, or the service keeps its state in snapshots"
                    .getBytes(StandardCharsets.UTF_8)));

    private record Waiting(FetchProof fetch, long lastTick) {}

    private final ClusterConfig config;
    private final ReplicaId self;
    private final int quorum;
    private final int waitingPerClient;
    private final long longestWaitTicks;
    private final Sealer sealer;
    private final Uploads uploads;
    private final Checkpoints checkpoints;
    private final Effects effects;

    /** The client that was served longest ago comes first. */
    private final Map<ClientId, List<Waiting>> waiting = new LinkedHashMap<>();

    /** What each client was given in this interval, in bytes. */
    private final Map<ClientId, Long> given = new TreeMap<>();

    private NavigableMap<Long, List<Bytes>> handovers = new TreeMap<>();
    private Optional<Bytes> beforeHandovers = Optional.empty();

    /** Null until a client asks for them. */
    private Bytes keyChanges;

    private boolean isReading;
    private long tick;

    ProofSource(
            ClusterConfig config,
            ReplicaId self,
            Sealer sealer,
            Uploads uploads,
            Checkpoints checkpoints,
            Effects effects) {
        Limits limits = config.limits();
        this.config = config;
        this.self = self;
        this.quorum = config.protocol().quorum(config.n());
        this.waitingPerClient = limits.get(Limit.REQUESTS_PER_SESSION);
        this.longestWaitTicks = 1 + limits.ticks(Limit.CLIENT_TIMEOUT);
        this.sealer = sealer;
        this.uploads = uploads;
        this.checkpoints = checkpoints;
        this.effects = effects;
    }

    /** Takes the {@linkplain Event.Recovered#handovers handovers} that proofs bring. */
    void recall(NavigableMap<Long, List<Bytes>> earlier, Optional<Bytes> before) {
        handovers = earlier;
        beforeHandovers = before;
    }

    void onFetch(Verified<FetchProof> received) {
        FetchProof fetch = received.message();
        List<Waiting> own = waiting.getOrDefault(fetch.client(), new ArrayList<>());
        int free = MAX_WAITING - waiting.values().stream().mapToInt(List::size).sum();
        if (fetch.id().isQuestion()) {
            offerKeyChanges(received);
        } else if (own.stream().anyMatch(earlier -> earlier.fetch().id().equals(fetch.id()))) {
            effects.reject(RejectionReason.DUPLICATE, received);
        } else if (own.size() >= Math.min(waitingPerClient, free)) {
            effects.reject(RejectionReason.QUOTA_EXCEEDED, received);
        } else {
            own.add(new Waiting(fetch, tick + longestWaitTicks));
            waiting.put(fetch.client(), own);
            serve();
        }
    }

    private void offerKeyChanges(Verified<FetchProof> received) {
        if (!hasBudget(received.message().client())) {
            effects.reject(RejectionReason.QUOTA_EXCEEDED, received);
            return;
        }
        if (keyChanges == null) {
            keyChanges = KeyChange.offer(config, beforeHandovers, handoversSince(0));
        }
        answer(received.message().id(), Result.ok(keyChanges));
    }

    private boolean hasBudget(ClientId client) {
        return given.getOrDefault(client, 0L) < BYTES_IN_AN_INTERVAL;
    }

    private List<Bytes> handoversSince(long epoch) {
        return handovers.tailMap(epoch, true).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    /** The proof that {@link Effect.MakeProof} asked for has been read. */
    void onMade(Event.ProofMade made) {
        isReading = false;
        answer(made.fetch(), made.result());
        serve();
    }

    /** A status interval has passed. */
    void onTick() {
        tick++;
        given.clear();
        waiting.values().forEach(own -> own.removeIf(request -> request.lastTick() < tick));
        waiting.values().removeIf(List::isEmpty);
        serve();
    }

    /** Serves what can be served now. To be called when a checkpoint has become stable, or a state was written. */
    void serve() {
        if (isReading || waiting.isEmpty()) {
            return;
        }
        StableCertificate stable = checkpoints.certificate();
        SequenceNumber at = stable.sequenceNumber();
        Optional<StateImage> state =
                Optional.ofNullable(checkpoints.states().all().get(at));
        if (stable.endsEpoch() || (at.isAfter(SequenceNumber.ZERO) && (state.isEmpty() || checkpoints.hasDiverged()))) {
            return;
        }
        Optional<StateImage> withMap = state.filter(image -> image.map().isPresent());
        while (!isReading) {
            Optional<FetchProof> next = takeNext(at);
            if (next.isEmpty()) {
                return;
            }
            withMap.ifPresentOrElse(
                    image -> read(next.get(), stable, image),
                    () -> answer(next.get().id(), NO_MAP));
        }
    }

    /** Takes a request that the checkpoint at {@code stable} is new enough for. Its client goes to the end of the queue. */
    private Optional<FetchProof> takeNext(SequenceNumber stable) {
        Optional<Waiting> next = waiting.entrySet().stream()
                .filter(client -> hasBudget(client.getKey()))
                .flatMap(client -> client.getValue().stream())
                .filter(request -> !request.fetch().notBefore().isAfter(stable))
                .findFirst();
        next.ifPresent(request -> {
            List<Waiting> own = waiting.remove(request.fetch().client());
            own.remove(request);
            if (!own.isEmpty()) {
                waiting.put(request.fetch().client(), own);
            }
        });
        return next.map(Waiting::fetch);
    }

    private void read(FetchProof fetch, StableCertificate stable, StateImage state) {
        List<Bytes> since = handoversSince(fetch.sinceEpoch());
        Bytes certificate =
                sealer.seal(new Stable(self, stable.withSigners(quorum))).frame();
        ProofDraft draft = new ProofDraft(
                fetch.query(),
                since,
                certificate,
                state.topDigest(),
                state.map().orElseThrow());
        isReading = true;
        effects.add(new Effect.MakeProof(fetch.id(), draft));
    }

    private void answer(RequestId fetch, Result result) {
        given.merge(fetch.client(), (long) Math.max(result.value().length(), LEAST_BYTES), Long::sum);
        uploads.send(fetch, new ProofReply(self, fetch, result));
    }
}
