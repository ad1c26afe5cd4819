package dev.quorate.core.smr.query;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.checkpoint.StateSource;
import dev.quorate.core.smr.execution.CheckpointRequests;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * Holds one checkpoint for a client that takes a backup, and gives it the parts. The client's request is ordered, so all replicas
 * hold the same checkpoint, however fast they move on. The mode does not matter, because the client verifies every part.
 *
 * <p>A hold excludes other backups only once its session has asked for something. A replica that lags, or replays its log, executes
 * the request after that backup has ended, and nobody would end this hold.
 *
 * <p>Bounds: one session is served at a time, until it has not asked for {@code clientTimeoutMillis}. It gets about {@value
 * #BYTES_IN_AN_INTERVAL} bytes in a status interval, and the engine reads at most {@value #MAX_READS} parts for it at a time. Peers
 * have a lease and budgets of their own: see {@link StateSource}.
 */
final class BackupSource {
    static final int BYTES_IN_AN_INTERVAL = 8 << 20;
    static final int MAX_READS = 8;

    /** What a frame in a list takes beside its content, at most. */
    private static final int FIELD_BYTES = 8;

    /** A checkpoint that is held for a session. */
    private static final class Hold {
        private final RequestId request;
        private final SequenceNumber at;

        /** Null until the checkpoint is stable. */
        private StableCertificate certificate;

        private long askedAtTick;
        private boolean isUsed;

        private Hold(RequestId request, SequenceNumber at) {
            this.request = request;
            this.at = at;
        }

        private boolean isFor(RequestId id) {
            return request.client().equals(id.client())
                    && RequestId.sessionName(request.session()) == RequestId.sessionName(id.session());
        }
    }

    private final ClusterConfig config;
    private final ReplicaId self;
    private final long holdTicks;
    private final Sealer sealer;
    private final Checkpoints checkpoints;
    private final CheckpointRequests requests;
    private final Effects effects;

    private List<Bytes> handovers = List.of();

    /** Null if no backup is running. */
    private Hold hold;

    private long tick;
    private long given;
    private int reading;

    BackupSource(
            ClusterConfig config,
            ReplicaId self,
            Sealer sealer,
            Checkpoints checkpoints,
            CheckpointRequests requests,
            Effects effects) {
        this.config = config;
        this.self = self;
        this.holdTicks = 1 + config.limits().ticks(Limit.CLIENT_TIMEOUT);
        this.sealer = sealer;
        this.checkpoints = checkpoints;
        this.requests = requests;
        this.effects = effects;
    }

    /** Takes the {@linkplain dev.quorate.core.smr.Event.Recovered#handovers handovers} that backups bring. */
    void recall(NavigableMap<Long, List<Bytes>> earlier) {
        handovers = earlier.values().stream().flatMap(List::stream).toList();
    }

    /** After every event: holds the checkpoint of a request that was just executed, and keeps its certificate. */
    void update() {
        for (CheckpointRequests.ForBackup request : requests.takeBackups()) {
            if (hold == null || !hold.isUsed || hold.isFor(request.id())) {
                replaceHold(new Hold(request.id(), request.checkpoint()));
                hold.askedAtTick = tick;
            }
        }
        if (hold != null && hold.at.equals(checkpoints.certificate().sequenceNumber())) {
            hold.certificate = checkpoints.certificate();
        }
    }

    private void replaceHold(Hold next) {
        hold = next;
        checkpoints.states().holdForBackup(Optional.ofNullable(next).map(held -> held.at));
    }

    /** A status interval has passed. */
    void onTick() {
        tick++;
        given = 0;
        if (hold != null && tick - hold.askedAtTick > holdTicks) {
            replaceHold(null);
        }
    }

    void onFetch(Verified<FetchBackup> received) {
        FetchBackup fetch = received.message();
        boolean isOwn = hold != null && hold.isFor(fetch.id());
        if (!isOwn && !requests.mayBackUp(fetch.client())) {
            effects.reject(RejectionReason.NOT_PERMITTED, received);
        } else if (hold != null && !isOwn) {
            send(BackupPart.busy(self, fetch.id(), hold.request.client()));
        } else if (hold == null || !hold.at.equals(fetch.sequenceNumber())) {
            send(new BackupPart(self, fetch.id(), Bytes.EMPTY));
        } else if (fetch.kind() == FetchBackup.Kind.END) {
            replaceHold(null);
            send(new BackupPart(self, fetch.id(), Bytes.EMPTY));
        } else {
            hold.askedAtTick = tick;
            hold.isUsed = true;
            serve(fetch);
        }
    }

    private void serve(FetchBackup fetch) {
        if (fetch.part() == StateImage.NO_PART && reading > 0) {
            return; // A probe's answer must not overtake the nodes that are being read. The client will probe again.
        }
        boolean hasCapacity = given < BYTES_IN_AN_INTERVAL && reading < MAX_READS;
        Optional<StateImage> state = checkpoints.states().at(hold.at);
        if (hasCapacity && fetch.kind() == FetchBackup.Kind.HEAD && hold.certificate != null) {
            sendHead(fetch.id());
        } else if (!hasCapacity
                || fetch.kind() == FetchBackup.Kind.HEAD
                || state.isEmpty()
                || checkpoints.hasDiverged()) {
            send(new BackupPart(self, fetch.id(), Bytes.EMPTY));
        } else if (fetch.nodes().isEmpty()) {
            Bytes content = state.get().part(fetch.part());
            given += StateSource.cost(content.length());
            send(new BackupPart(self, fetch.id(), content));
        } else {
            given += StateSource.cost(fetch.nodes());
            reading++;
            effects.add(new Effect.ReadNodes(fetch));
        }
    }

    /** The oldest handovers are left out if they do not fit. */
    private void sendHead(RequestId fetch) {
        int quorum = config.protocol().quorum(config.n());
        Bytes stable = sealer.seal(new Stable(self, hold.certificate.withSigners(quorum)))
                .frame();
        List<Bytes> newest = new ArrayList<>();
        long bytes = stable.length();
        for (int i = handovers.size() - 1; i >= 0; i--) {
            Bytes frame = handovers.get(i);
            if (bytes + FIELD_BYTES + frame.length() > config.maxStatePartBytes()) {
                break;
            }
            bytes += FIELD_BYTES + frame.length();
            newest.add(0, frame);
        }
        given += StateSource.cost(bytes);
        send(new BackupPart(self, fetch, false, stable, newest));
    }

    /** The engine has read nodes for the client. */
    void onRead(FetchBackup fetch, Bytes content) {
        reading--;
        send(new BackupPart(self, fetch.id(), content));
    }

    private void send(BackupPart part) {
        effects.add(new Effect.SendToClient(part.fetch().client(), part.fetch().session(), sealer.seal(part)));
    }
}
