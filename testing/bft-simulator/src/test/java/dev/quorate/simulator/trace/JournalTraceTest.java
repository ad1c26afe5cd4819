package dev.quorate.simulator.trace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.Seeds;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.trace.TraceEvent;
import dev.quorate.trace.TraceEvent.MessageStep;
import dev.quorate.trace.TraceEvent.NodeStep;
import dev.quorate.trace.TraceNode;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JournalTraceTest {
    private final Set<TraceNode> started = new TreeSet<>();
    private final Set<TraceNode> down = new TreeSet<>();

    @Test
    @Tag("long")
    void aReplicaIsDrawnAsDownExactlyWhileItIsWhateverTheCause() {
        Simulation traced = Seeds.only(Protocol.PBFT, Feature.RANDOM_FAULTS).watchedBy(world -> {
            started.clear();
            down.clear();
            JournalTrace.record(world, this::check);
        });

        Seeds.of(traced).maxRuns(100).reach(Situation.CRASH_AT_DISK, Situation.REPLICA_STOPPED);
    }

    private void check(TraceEvent event) {
        if (event instanceof TraceEvent.OfNode mark && mark.step() == NodeStep.CRASHED) {
            down.add(mark.node());
        } else if (event instanceof TraceEvent.OfNode mark && mark.step() == NodeStep.RESTARTED) {
            down.remove(mark.node());
        } else if (event instanceof TraceEvent.OfNode mark && mark.step() == NodeStep.EXECUTED) {
            started.add(mark.node());
            assertThat(down).as(event.inWords()).doesNotContain(mark.node());
        } else if (event instanceof TraceEvent.OfMessage(var _, var step, var message)
                && step == MessageStep.DROPPED
                && started.contains(message.to())
                && message.description().endsWith("the receiver is down")) {
            assertThat(down).as(event.inWords()).contains(message.to());
        }
    }
}
