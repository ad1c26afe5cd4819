package dev.quorate.simulator.node;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.driver.Network;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.observation.Places;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What the handshakes of one process know: the members of its epoch, and those of the epochs that it has been in. */
final class KnownKeys {
    /** Looked up only, never iterated over. */
    private final Set<Peer> everMembers = new HashSet<>();

    private List<Peer> members = List.of();
    private long epoch;

    void enter(ClusterConfig config) {
        members = new Places(config).all();
        everMembers.addAll(members);
        epoch = config.epoch().code();
    }

    /** Empty for a member. */
    Optional<Network.KeyRefusal> refusalOf(Peer machine) {
        return members.contains(machine)
                ? Optional.empty()
                : Optional.of(new Network.KeyRefusal(epoch, everMembers.contains(machine)));
    }
}
