package dev.quorate.simulator.workload;

import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SimClient;
import java.util.List;

/**
 * A service, and programs that use it through production's client libraries. It is implemented elsewhere, because those libraries depend on
 * the simulator. An instance serves one run at a time.
 */
public interface Application {
    /** The newest release of the service. */
    ReplicatedService newService();

    /** The release that a replica gets if it starts now. */
    default ReplicatedService deployedService() {
        return newService();
    }

    /** What the simulator's own clients ask for, correct and faulty ones. */
    Bytes nextOperation(Randomness random);

    boolean isRead(Bytes operation);

    /** Adds the time and the faults that its programs need. */
    RunPlan extend(Seed seed, RunPlan plan);

    /** Starts processes beside these clients. They report what they find to the world. */
    void start(World world, RunPlan plan, List<SimClient> clients);

    /**
     * The operators have {@linkplain #stop stopped} the processes, and have recovered the cluster.
     *
     * @param unchanged the recovery has left the history up to this position as it was
     */
    default void onRecovered(SequenceNumber unchanged, List<SimClient> clients) {}

    /** Ends the threads of the run. */
    void stop();
}
