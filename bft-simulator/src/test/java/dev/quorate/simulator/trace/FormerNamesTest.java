package dev.quorate.simulator.trace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.smr.Effect;
import dev.quorate.simulator.JournalTrace;
import dev.quorate.simulator.Reduction;
import dev.quorate.simulator.Simulation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What was written for the names that tracing had in the simulator still works, and shows the same. */
@SuppressWarnings("deprecation")
class FormerNamesTest {
    private static final Map<String, String> FACTS = Map.of("seed", "3");

    @Test
    @Tag("long")
    void aRunIsShownAsUnderTheNewNames() throws IOException {
        BoundedTrace former = new BoundedTrace(500);
        dev.quorate.trace.BoundedTrace recorder = new dev.quorate.trace.BoundedTrace(500);
        Simulation.ofRegisters()
                .reduced(Reduction.NONE.withOperations(5))
                .watchedBy(world -> {
                    JournalTrace.record(world, former);
                    JournalTrace.record(world, recorder);
                })
                .run(3)
                .requireHolds();

        Trace trace = former.trace("run", FACTS);
        dev.quorate.trace.Trace same = recorder.trace("run", FACTS);
        StringBuilder page = new StringBuilder();
        StringBuilder samePage = new StringBuilder();
        HtmlTrace.write(trace, page);
        dev.quorate.trace.HtmlTrace.write(same, samePage);
        assertThat(page.toString()).contains("REPLICA").isEqualTo(samePage.toString());
        assertThat(TraceText.last(trace, 100))
                .contains("replica ")
                .isEqualTo(dev.quorate.trace.TraceText.last(same, 100));
    }

    @Test
    @Tag("long")
    void aRecorderOfOnesOwnIsToldWhatReplicasDo() {
        List<TraceEvent> events = new ArrayList<>();
        TraceRecorder recorder = events::add;
        Simulation.ofRegisters()
                .reduced(Reduction.NONE.withOperations(1))
                .watchedBy(world -> new ReplicaTrace(world.members().config(), recorder, () -> 7)
                        .applied(new ReplicaId(0), new Effect.Halt("a test says so")))
                .run(3);

        TraceEvent halt = TraceEvent.OfNode.of(
                        7, TraceNode.of(new ReplicaId(0)), TraceEvent.NodeStep.VIOLATION, "a test says so")
                .about("the replica's own state");
        assertThat(events).containsExactly(halt);
        assertThat(halt.inWords())
                .isEqualTo("replica 0 VIOLATES AN INVARIANT, the replica's own state: a test says so");
    }
}
