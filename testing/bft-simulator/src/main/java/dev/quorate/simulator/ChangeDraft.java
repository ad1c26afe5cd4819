package dev.quorate.simulator;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.crypto.PublicKey;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.fault.PlannedChange;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Places;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Makes the next configuration of the one in effect and a planned change. */
final class ChangeDraft {
    /** Not the limits of operations, results and predictions, nor the timeout of clients: checkers rely on their first values. */
    private static final Map<Limit, List<Integer>> RARER_LIMITS = new EnumMap<>(Map.of(
            Limit.MAX_BATCH_REQUESTS, List.of(1, 3, 64),
            Limit.MAX_BATCH_BYTES, List.of(1, 1_000, 2 << 20),
            Limit.WHOLE_REPLY_BYTES, List.of(0, 1_024, 1 << 20),
            Limit.WINDOW_BYTES, List.of(1 << 20, 64 << 20),
            Limit.HISTORY_BYTES, List.of(0, 4_000, 64 << 20),
            Limit.STATUS_INTERVAL, List.of(20, 50, 100),
            Limit.IDLE_STATUS_INTERVAL, List.of(100, 1_000),
            Limit.VIEW_TIMEOUT, List.of(100, 300, 1_000),
            Limit.CLIENT_RETRY, List.of(50, 500)));

    private final World world;
    private final Keyring keyring;
    private final ClusterConfig inForce;
    private final ClusterChange change;
    private final PlannedChange planned;
    private final boolean toMinBft;
    private final long number;
    private int spare;
    private final int newClient;

    /**
     * A draft that changes nothing yet.
     *
     * @param number tells the changes of a run apart
     * @param spare the machine of the replica that joins next
     * @param newClient the client that is admitted next
     */
    ChangeDraft(
            World world,
            Keyring keyring,
            ClusterConfig inForce,
            PlannedChange planned,
            long number,
            int spare,
            int newClient) {
        this.world = world;
        this.keyring = keyring;
        this.inForce = inForce;
        this.change = ClusterChange.of(inForce);
        this.planned = planned;
        this.toMinBft = (inForce.protocol() == Protocol.MINBFT) != planned.has(PlannedChange.Kind.PROTOCOL);
        this.number = number;
        this.spare = spare;
        this.newClient = newClient;
    }

    /** The next configuration; throws {@link IllegalArgumentException} if there can be no such one. */
    ClusterConfig next() {
        for (int i = 0; i < planned.kinds().size(); i++) {
            apply(planned.kinds().get(i), planned.value() + i);
        }
        return change.next();
    }

    private void apply(PlannedChange.Kind kind, int value) {
        ReplicaInfo replica = inForce.replicas().get(value % inForce.n());
        ClientInfo client = inForce.clients().get(value % inForce.clients().size());
        switch (kind) {
            case PROTOCOL -> changeProtocol();
            case REPLICA_KEYS -> changeKeys(value);
            case CLIENT_KEY -> change.clientKey(client.id(), keyOf(client.id()));
            case ADDRESS -> change.moveReplica(replica.id(), "simulated-" + number, replica.port());
            case ADMINISTRATORS -> {
                List<PublicKey> keys = keyring.administrators(1 + value % 5, number);
                change.administrators(1 + value / 5 % keys.size(), keys);
            }
            case LIMITS -> changeLimits(value);
            case ADD_CLIENT -> change.addClient(new ClientId(newClient), keyOf(new ClientId(newClient)));
            case REVOKE_CLIENT -> change.removeClient(client.id());
            case ADD -> {
                change.addReplica(
                        spare,
                        "simulated",
                        Places.portOf(spare),
                        world.members().keyOf(spare));
                useSpare();
            }
            case REPLACE -> {
                change.replaceReplica(
                        replica.id(),
                        spare,
                        "simulated",
                        Places.portOf(spare),
                        world.members().keyOf(spare));
                useSpare();
            }
            case REMOVE -> change.removeReplica(replica.id());
            case VERSION -> raiseVersion();
        }
    }

    private void raiseVersion() {
        if (inForce.versions().level() < Versions.newestLevel()) {
            change.raiseLevel();
        } else {
            change.raiseServiceVersion();
        }
    }

    /** Each replica gets a counter that was never used. */
    private void changeProtocol() {
        if (!toMinBft) {
            change.toPbft();
            return;
        }
        change.toMinBft(SimulatedUsigs.PROVIDER, Map.of());
        for (ReplicaInfo replica : inForce.replicas()) {
            change.usig(replica.number(), world.usigs().unused(new ReplicaId(machineOf(replica))));
        }
    }

    /** Of one replica, and perhaps of others. */
    private void changeKeys(int value) {
        for (ReplicaInfo replica : inForce.replicas()) {
            int id = replica.id().value();
            if (id == value % inForce.n() || (value >> id & 1) == 1) {
                int machine = machineOf(replica);
                Identity first = world.members().replicas().get(machine);
                change.replicaKey(replica.id(), keyring.next("replica " + machine, first, number));
            }
        }
    }

    private PublicKey keyOf(ClientId client) {
        return keyring.next(client.toString(), world.members().clients().get(client.value()), number);
    }

    private void changeLimits(int value) {
        int interval = 1 << value % 5;
        change.limit(Limit.CHECKPOINT_INTERVAL, interval)
                .limit(Limit.WINDOW, interval * (2 + value % 3))
                .limit(Limit.PIPELINE_DEPTH, 1 + value % 7)
                .limit(Limit.SESSIONS_PER_CLIENT, 1 + value % 4)
                .limit(Limit.REQUESTS_PER_SESSION, 1 + value % 8);
        int stripeBytes = world.members().config().limits().get(Limit.STRIPE_BYTES);
        if (stripeBytes > 0) {
            change.limit(Limit.STRIPE_BYTES, inForce.limits().get(Limit.STRIPE_BYTES) > 0 ? 0 : stripeBytes);
        }
        if (world.members().config().limits().changed().containsKey(Limit.TIMERS_PER_BATCH)) {
            boolean isPaused = inForce.limits().get(Limit.TIMERS_PER_BATCH) == 0;
            change.limit(Limit.TIMERS_PER_BATCH, value % 2 + (isPaused ? 1 : 0));
        }
        if (world.members().config().limits().changed().containsKey(Limit.VOTES_PER_SIGNATURE)) {
            change.limit(Limit.VOTES_PER_SIGNATURE, value % 9);
        }
        if (planned.rarerLimits()) {
            Randomness random = world.seed().stream("rarer limits", value);
            RARER_LIMITS.forEach((limit, values) -> {
                if (random.chance(0.4)) {
                    change.limit(limit, random.pick(values));
                }
            });
        }
    }

    private void useSpare() {
        if (toMinBft) {
            change.usig(spare, SimulatedUsigs.identity(spare));
        }
        spare++;
    }

    static int machineOf(ReplicaInfo replica) {
        return replica.port() - 1;
    }
}
