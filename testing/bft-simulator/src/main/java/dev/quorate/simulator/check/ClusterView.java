package dev.quorate.simulator.check;

import dev.quorate.core.ClusterConfig;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Violation;
import java.util.List;

/** What the checkers of deadlines know about a running cluster. */
public interface ClusterView {
    ClusterConfig config();

    List<SimReplica> correctReplicas();

    /** Since when the network has been timely, and no fault has struck. */
    long calmSinceNanos();

    /** The longest that a frame between correct members has waited for a thin link or a slow machine since the faults healed. */
    long queueNanos();

    /** Fails the run, unless it has exceeded the fault model and an {@link Exemption} waives the invariant for that reason. */
    void failUnlessExempt(Violation violation);
}
