package dev.quorate.simulator.scenario;

import static dev.quorate.simulator.scenario.CrashScripts.ask;
import static dev.quorate.simulator.scenario.CrashScripts.finish;
import static dev.quorate.simulator.scenario.CrashScripts.replicas;
import static dev.quorate.simulator.scenario.CrashScripts.small;
import static dev.quorate.simulator.scenario.Scripts.LATER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.CoreFactory;
import java.time.Duration;
import java.util.List;

/** What clocks, timers and too much work may do, by the row O1 of scenarios.md. */
public final class ClockScripts {
    private static final List<Duration> JUMPS =
            List.of(Duration.ofHours(5), Duration.ofDays(-400), Duration.ofDays(4_000));
    private static final LinkConditions SLOW = new LinkConditions(1_000_000_000L, 0, 0, 1, 0, 0, 0);
    private static final LinkConditions FAST = new LinkConditions(100_000, 100_000, 0, 1, 0, 0, 0);

    private ClockScripts() {}

    /** O1: the clock of one machine after the other jumps by hours and years, forth and back, and is set right again. */
    public static void o1ClocksJump(Protocol protocol, CoreFactory cores) {
        Scenario scenario = small(protocol, cores).start();
        for (Duration jump : JUMPS) {
            for (int i = 0; i < replicas(protocol); i++) {
                scenario.replica(i).setWallClockOffset(jump);
                ask(scenario, 10);
                scenario.runUntil(scenario.client(0)::isIdle, LATER);
                scenario.replica(i).setWallClockOffset(Duration.ZERO);
            }
        }
        finish(scenario, protocol);
    }

    /** O1: all clocks jump at the same time, by as much. */
    public static void o1AllClocksJump(Protocol protocol, CoreFactory cores) {
        Scenario scenario = small(protocol, cores).start();
        for (Duration jump : JUMPS) {
            for (int i = 0; i < replicas(protocol); i++) {
                scenario.replica(i).setWallClockOffset(jump);
            }
            ask(scenario, 10);
            scenario.runUntil(scenario.client(0)::isIdle, LATER);
        }
        finish(scenario, protocol);
    }

    /**
     * O1: for a while each message takes longer than the replicas' patience lasts, so that they go from view to view. Once they
     * are fast again, one view is left that stays.
     */
    public static void o1AStormOfViewChanges(Protocol protocol, CoreFactory cores) {
        // Links take a second at most, which MinBFT's default timeout and grace period would outlast.
        int timeoutMillis = protocol == Protocol.MINBFT ? 200 : Limit.VIEW_TIMEOUT.defaultValue();
        Scenario scenario =
                small(protocol, cores).limit(Limit.VIEW_TIMEOUT, timeoutMillis).start();
        View stormy = storm(scenario);
        assertThat(stormy).isGreaterThan(View.ZERO);
        finish(scenario, protocol);
        scenario.runFor(Duration.ofSeconds(10)); // The last complaints about the storm are still under way.
        View settled = scenario.status(1).view();
        for (int i = 0; i < 20; i++) {
            ask(scenario, 10);
            scenario.runFor(Duration.ofSeconds(3));
        }
        finish(scenario, protocol);
        assertThat(scenario.status(1).view()).isEqualTo(settled);
    }

    /** O1: the timers of one machine run ten times too fast, those of another one ten times too slowly. */
    public static void o1TimersAtAnotherPace(Protocol protocol, CoreFactory cores) {
        Scenario scenario = small(protocol, cores).start();
        scenario.replica(1).setClockRate(0.1);
        scenario.replica(2).setClockRate(10);
        for (int i = 0; i < 30; i++) {
            ask(scenario, 5);
            scenario.runUntil(scenario.client(0)::isIdle, LATER);
        }
        finish(scenario, protocol);
    }

    /** Client 0 calls over links that are slow for two minutes, and finishes over fast ones. Returns the view after those minutes. */
    static View storm(Scenario scenario) {
        scenario.network(SLOW);
        ask(scenario, 20);
        scenario.runFor(Duration.ofMinutes(2));
        View stormy = scenario.status(1).view();
        scenario.network(FAST);
        scenario.runUntil(scenario.client(0)::isIdle, LATER);
        return stormy;
    }
}
