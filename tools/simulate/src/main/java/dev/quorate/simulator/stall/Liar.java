package dev.quorate.simulator.stall;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.wire.Pasts;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.byzantine.Adversary;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.World;
import dev.quorate.usig.UsigIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A faulty replica's key and USIG. It seals each message once, and sends it once to each recipient. */
final class Liar implements SimNetwork.Node {
    private final World world;
    private final ReplicaId id;
    private final List<Verified<? extends ReplicaMessage>> stream = new ArrayList<>();

    /** For each replica, how many messages of the stream it has been sent. */
    private final Map<ReplicaId, Integer> shown = new TreeMap<>();

    /** Looked up only, never iterated over. */
    private final Map<ReplicaMessage, Sealed> sealed = new HashMap<>();

    private Sealer sealer;

    /** A message, with its place in the stream from 1 on, or 0 if it has no UI. */
    private record Sealed(Verified<ReplicaMessage> message, int place, Set<ReplicaId> recipients) {}

    Liar(World world, ReplicaId id) {
        this.world = world;
        this.id = id;
        world.usigs().share(id);
        world.network().attach(new Peer.OfReplica(id), this);
    }

    ReplicaId id() {
        return id;
    }

    /** Goes on in an epoch, with a new USIG if its REJOIN has ended the last one. */
    void enter(ClusterConfig config) {
        long generation = config.usig().map(usigs -> usigs.identity(id).epoch()).orElse(0L);
        if (generation > world.usigs().of(id).identity().epoch()) {
            world.usigs().renew(id, generation);
            stream.clear();
        }
        stream.replaceAll(message -> Pasts.of(message, id, config.epoch().code()));
        shown.clear();
        sealed.clear();
        sealer = Adversary.sealer(
                config,
                id.value(),
                world.members().replicas().get(id.value()),
                world.usigs().of(id));
    }

    Rejoin rejoin(ClusterConfig config) {
        UsigIdentity now = world.usigs().of(id).identity();
        UsigIdentity next = new UsigIdentity(now.provider(), now.epoch() + 1, now.key(), now.attestation());
        return new Rejoin(
                id,
                next.epoch(),
                0,
                Bytes.wrap(new byte[Rejoin.NONCE_BYTES]),
                config.usig().isPresent() ? next.encode() : Bytes.EMPTY);
    }

    Verified<ReplicaMessage> seal(ReplicaMessage message) {
        return sealed.computeIfAbsent(message, this::sealAnew).message();
    }

    Verified<PrePrepare> quote(Signed<PrePrepare> proposal) {
        return sealer.quote(proposal);
    }

    private Sealed sealAnew(ReplicaMessage message) {
        Verified<ReplicaMessage> verified = sealer.seal(message);
        boolean hasUi = message.type().proof() == MessageType.Proof.UI;
        if (hasUi) {
            stream.add(verified);
        }
        return new Sealed(verified, hasUi ? stream.size() : 0, new TreeSet<>());
    }

    /** A message with a UI brings the stream before it along, because its recipient would not handle it otherwise. */
    void tell(Target target, ReplicaMessage message) {
        Sealed known = sealed.computeIfAbsent(message, this::sealAnew);
        int from = shown.getOrDefault(target.id(), 0);
        if (known.place() > from) {
            stream.subList(from, known.place()).forEach(next -> send(target, next));
            shown.put(target.id(), known.place());
        } else if (known.place() == 0 && known.recipients().add(target.id())) {
            send(target, known.message());
        }
    }

    /** Sends a message even if its recipient has had it. */
    void send(Target target, Verified<? extends Message> message) {
        world.network().send(new Packet(new Peer.OfReplica(id), message.frame()), new Peer.OfReplica(target.id()));
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        // The coalition has overheard it.
    }
}
