package dev.quorate.simulator.observation;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.network.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Which machine of a run is which replica of a configuration. A machine keeps its number for the whole run, and its port is
 * one more than that; the id of the replica that runs there may change from epoch to epoch.
 */
public final class Places {
    private final List<Peer> machines = new ArrayList<>();

    public Places(ClusterConfig config) {
        for (ReplicaInfo replica : config.replicas()) {
            machines.add(new Peer.OfReplica(new ReplicaId(replica.port() - 1)));
        }
    }

    /** The port of a machine's replica. */
    public static int portOf(int machine) {
        return machine + 1;
    }

    /** The machine of a replica. */
    public Peer of(ReplicaId replica) {
        return machines.get(replica.value());
    }

    /** The machines of all replicas. */
    public List<Peer> all() {
        return List.copyOf(machines);
    }

    /** Who somebody is in this configuration: a client is itself, a machine its replica, if it has one. */
    public Optional<Peer> memberAt(Peer peer) {
        if (peer instanceof Peer.OfClient) {
            return Optional.of(peer);
        }
        int place = machines.indexOf(peer);
        return place < 0 ? Optional.empty() : Optional.of(new Peer.OfReplica(new ReplicaId(place)));
    }

    /** The packet as one of that member. */
    public static Packet from(Peer member, Packet packet) {
        return member.equals(packet.from()) ? packet : new Packet(member, packet.frame());
    }
}
