package dev.quorate.simulatedapp.planted;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SimClient;
import dev.quorate.simulator.node.service.ServiceOnMap;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.workload.Application;
import dev.quorate.simulator.workload.SimService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks {@code bounded-memory} without the sizes that replicas report. A client keeps opening sessions, calling, asking for checkpoints and watching.
 * Under this even load, no collection in a replica's protocol may keep growing.
 */
final class LeakSearch implements Application, CoreFactory {
    private static final long ROUND_NANOS = 200_000_000;
    private static final int ROUNDS = 200;
    private static final int ROUNDS_PER_CENSUS = 5;
    private static final int CALLS_PER_ROUND = 4;
    private static final int SLACK = 16;
    private static final ServiceOnMap.Shape SHAPE = new ServiceOnMap.Shape(true, 4, 20);

    /**
     * The stated bounds of the collections that take longer than the first quarter of a run to fill. For each of three peers,
     * {@code InTransit} keeps one situation per topic, and the two that are lists in PBFT have five and three elements.
     */
    private static final Map<String, Integer> BOUNDS = Map.of("FastReads.latest", 1024, "Wait.situation", 3 * (5 + 3));

    private final Map<ReplicaId, ReplicaProtocol> protocols = new TreeMap<>();
    private final List<Map<String, Integer>> censuses = new ArrayList<>();

    static Simulation simulation() {
        LeakSearch search = new LeakSearch();
        return Simulation.ofApplication(search).cores(search);
    }

    @Override
    public ReplicaCore replica(ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
        ReplicaCore core = CoreFactory.super.replica(config, identity, service, usig);
        protocols.put(core.id(), core.protocol());
        return core;
    }

    @Override
    public ReplicatedService newService() {
        return ServiceOnMap.of(SHAPE, new SimService(), service -> service, false);
    }

    @Override
    public Bytes nextOperation(Randomness random) {
        return SimService.randomOperation(random);
    }

    @Override
    public boolean isRead(Bytes operation) {
        return SimService.isRead(operation);
    }

    /** The window and the history are small, so that they fill early. */
    @Override
    public RunPlan extend(Seed seed, RunPlan plan) {
        return plan.with(draft -> {
            draft.faultPhaseNanos = (ROUNDS + 1) * ROUND_NANOS;
            draft.conditions = plan.healed();
            draft.activeClients = 1;
            draft.limits = plan.limits()
                    .with(Limit.CHECKPOINT_INTERVAL, 2)
                    .with(Limit.WINDOW, 8)
                    .with(Limit.HISTORY_BYTES, 2_000);
        });
    }

    @Override
    public void start(World world, RunPlan plan, List<SimClient> clients) {
        SimClient client = clients.get(0);
        client.askForCheckpoints();
        client.askForReceipts();
        client.watch(SHAPE);
        for (int round = 0; round < ROUNDS; round++) {
            world.scheduler().at(round * ROUND_NANOS, () -> {
                if (client.requestsLeft() == 0) {
                    client.startLastRound(CALLS_PER_ROUND);
                }
            });
            if (round % ROUNDS_PER_CENSUS == 0) {
                world.scheduler().at(round * ROUND_NANOS, () -> censuses.add(HeapCensus.of(protocols)));
            }
        }
        world.scheduler().at(ROUNDS * ROUND_NANOS, () -> judge(world));
    }

    /** Throughout the last quarter, a leak is three times as large as at any time in the first. */
    private void judge(World world) {
        for (String field : censuses.get(censuses.size() - 1).keySet()) {
            List<Integer> sizes = censuses.stream()
                    .map(census -> census.getOrDefault(field, 0))
                    .toList();
            int early = Collections.max(sizes.subList(0, sizes.size() / 4));
            int late = Collections.min(sizes.subList(3 * sizes.size() / 4, sizes.size()));
            if (late > Math.max(2 * early + SLACK, protocols.size() * BOUNDS.getOrDefault(field, 0))) {
                world.violated(Invariant.BOUNDED_MEMORY.violated(field + " keeps growing: " + sizes));
            }
        }
    }

    @Override
    public void stop() {
        protocols.clear();
        censuses.clear();
    }
}
