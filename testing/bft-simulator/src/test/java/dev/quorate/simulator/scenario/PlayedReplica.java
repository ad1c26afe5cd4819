package dev.quorate.simulator.scenario;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.byzantine.Adversary;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.SimReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A Byzantine replica controlled by the test. It sends what the test chooses, signed with its own key, and records what it
 * receives.
 */
public final class PlayedReplica implements SimNetwork.Node {
    private final ClusterConfig config;
    private final ReplicaId id;
    private final Identity identity;
    private final Sealer sealer;
    private final SimNetwork network;
    private final MessageValidator validator;
    private final List<Verified<? extends Message>> received = new ArrayList<>();
    private final Set<SequenceNumber> vouchedFor = new TreeSet<>();
    private boolean follows;

    PlayedReplica(
            ClusterConfig config,
            ReplicaId id,
            Identity identity,
            Sealer sealer,
            SimNetwork network,
            MessageValidator validator) {
        this.config = config;
        this.id = id;
        this.identity = identity;
        this.sealer = sealer;
        this.network = network;
        this.validator = validator;
    }

    public ReplicaId id() {
        return id;
    }

    // --- what it may say

    /** Authenticates any message with this replica's key or USIG. */
    public <M extends ReplicaMessage> Verified<M> seal(M message) {
        return sealer.seal(message);
    }

    /** Forges a client's request by signing it with this replica's key. */
    public Verified<Request> forge(Request request) {
        return Adversary.sealer(config, request.client().value(), identity, SimulatedUsigs.forged(0))
                .seal(request);
    }

    /** Creates a batch of these requests. */
    public static Batch batch(List<Verified<Request>> requests) {
        return Batches.of(requests, SimReplica.WALL_CLOCK_AT_START, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** Creates a batch of one request. */
    public static Batch batch(Verified<Request> request) {
        return batch(List.of(request));
    }

    /** Creates a PRE-PREPARE from this replica. */
    public Verified<PrePrepare> prePrepare(long view, long at, Batch batch) {
        return seal(new PrePrepare(id, new View(view), new SequenceNumber(at), batch.digest(), Optional.of(batch)));
    }

    /** Creates a PREPARE from this replica. */
    public Verified<Prepare> prepare(long view, long at, Digest digest) {
        return seal(new Prepare(id, new View(view), new SequenceNumber(at), digest));
    }

    /** Creates a COMMIT from this replica. */
    public Verified<Commit> commit(long view, long at, Digest digest) {
        return seal(new Commit(id, new View(view), new SequenceNumber(at), digest));
    }

    /** Creates a CHECKPOINT from this replica. */
    public Verified<Checkpoint> checkpoint(long at, Digest root) {
        return seal(new Checkpoint(id, new SequenceNumber(at), root));
    }

    // --- how it says it

    /** Sends to these replicas. Anything signed may be sent, whoever signed it. */
    public void send(Verified<? extends Message> message, int... to) {
        for (int replica : to) {
            network.send(
                    new Packet(new Peer.OfReplica(id), message.frame()), new Peer.OfReplica(new ReplicaId(replica)));
        }
    }

    /** Sends to all other replicas. */
    public void broadcast(Verified<? extends Message> message) {
        for (int i = 0; i < config.n(); i++) {
            if (i != id.value()) {
                send(message, i);
            }
        }
    }

    /** Sends to a client. */
    public void reply(Verified<? extends Message> message, int client) {
        network.send(new Packet(new Peer.OfReplica(id), message.frame()), new Peer.OfClient(new ClientId(client)));
    }

    /**
     * Starts voting for every proposal it receives, confirming the first root it hears for each checkpoint, and repeating its peers' replies
     * except receipts, so that peers and clients can rely on it like a correct backup. It sends nothing else unprompted.
     */
    public void follow() {
        follows = true;
    }

    private void follow(Message message) {
        if (message instanceof PrePrepare p) {
            broadcast(seal(new Prepare(id, p.view(), p.sequenceNumber(), p.digest())));
            broadcast(seal(new Commit(id, p.view(), p.sequenceNumber(), p.digest())));
        } else if (message instanceof Checkpoint c && vouchedFor.add(c.sequenceNumber())) {
            broadcast(checkpoint(c.sequenceNumber().value(), c.root()));
        }
    }

    /** It executes nothing, so it copies the replies of a replica that does. */
    void overhear(Reply other) {
        if (follows && other.signature().isEmpty()) {
            reply(
                    seal(new Reply(id, other.view(), other.request(), other.answer())),
                    other.request().client().value());
        }
    }

    // --- what it was told

    /** Returns the valid messages of one type received so far, in order. */
    public <M extends Message> List<Verified<M>> received(Class<M> type) {
        return received.stream()
                .filter(message -> type.isInstance(message.message()))
                .map(message -> message.as(type))
                .toList();
    }

    /** A client asks which session it may use: the replicas that are not played say so. */
    private static boolean isQuestion(Message message) {
        return message instanceof Request request && request.id().isQuestion();
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        if (validator.validate(packet.frame(), packet.from()) instanceof Validation.Accepted accepted
                && !isQuestion(accepted.message().message())) {
            received.add(accepted.message());
            if (follows) {
                follow(accepted.message().message());
            }
        }
    }

    @Override
    public void reconnected(Peer peer) {
        // The test decides what it says.
    }

    @Override
    public void disconnected(Peer peer) {
        // The test decides what it says.
    }
}
