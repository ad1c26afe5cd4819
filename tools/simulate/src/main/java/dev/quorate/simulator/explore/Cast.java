package dev.quorate.simulator.explore;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.service.ServiceOnMap;
import dev.quorate.simulator.workload.SimService;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Who takes part in a small world. Parties are numbered: first the replicas, then the clients. Not thread-safe.
 *
 * <p>It also reads what they send, so that the search knows what each message is about.
 */
final class Cast {
    static final int CLIENTS = 3;
    static final Seed SEED = new Seed(0);

    private record Frame(Peer from, Bytes bytes) {}

    final Members members;
    final CoreFactory cores;
    final Supplier<ReplicatedService> services;

    /** Makes a service that gives the results of the replicas' service, at less cost. */
    final Supplier<ReplicatedService> model;

    final int replicas;
    /** The party that lies; -1 if there is none. */
    final int liar;
    /** Whether it matters which records are synced. */
    final boolean losesPower;

    private final Map<ClusterConfig, MessageValidator> ofReplicas = new HashMap<>();
    private final Map<ClusterConfig, MessageValidator> ofClients = new HashMap<>();
    private final Map<Frame, Letter> letters = new HashMap<>();

    Cast(SmallWorld world, CoreFactory cores) {
        this.members = world.members();
        this.cores = cores;
        this.losesPower = world.crashes() > 0
                || world.rounds().stream().anyMatch(round -> round.action.equals(Optional.of(new Input.Restart())));
        this.services = () -> service(world.map());
        this.model = () -> service(world.map().map(ServiceOnMap.Shape::withoutBallast));
        this.replicas = members.config().n();
        this.liar = world.liar().orElse(-1);
    }

    private static ReplicatedService service(Optional<ServiceOnMap.Shape> map) {
        return map.<ReplicatedService>map(
                        shape -> ServiceOnMap.of(shape, new SimService(), UnaryOperator.identity(), false))
                .orElseGet(SimService::new);
    }

    int size() {
        return replicas + CLIENTS;
    }

    boolean isReplica(int party) {
        return party < replicas;
    }

    Peer peer(int party) {
        return isReplica(party)
                ? new Peer.OfReplica(new ReplicaId(party))
                : new Peer.OfClient(new ClientId(party - replicas));
    }

    int party(Peer peer) {
        return peer instanceof Peer.OfReplica replica
                ? replica.id().value()
                : replicas + ((Peer.OfClient) peer).id().value();
    }

    /** What a party has sent; empty if replicas with that configuration reject it. */
    Optional<Letter> read(Packet packet, ClusterConfig config) {
        return Optional.ofNullable(letters.computeIfAbsent(
                new Frame(packet.from(), packet.frame()),
                first -> validate(packet, config, false).orElse(null)));
    }

    /** What production's validator makes of a packet. */
    Optional<Letter> validate(Packet packet, ClusterConfig config, boolean byClient) {
        MessageValidator validator = byClient
                ? ofClients.computeIfAbsent(config, this::clientValidator)
                : ofReplicas.computeIfAbsent(config, this::replicaValidator);
        return validator.validate(packet.frame(), packet.from()) instanceof Validation.Accepted accepted
                ? Optional.of(Letter.of(packet, accepted.message()))
                : Optional.empty();
    }

    private MessageValidator replicaValidator(ClusterConfig config) {
        ReplicaUsig usigs = new SimulatedUsigs(replicas, SEED.stream("usigs")).of(new ReplicaId(0), config);
        return cores.replica(config, members.replicas().get(0), new SimService(), usigs)
                .validator();
    }

    private MessageValidator clientValidator(ClusterConfig config) {
        return cores.client(config, members.clients().get(0), 1).validator();
    }
}
