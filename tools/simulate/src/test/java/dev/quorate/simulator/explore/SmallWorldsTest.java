package dev.quorate.simulator.explore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.testing.FirstCasesInGate;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The search that the gate runs, and the proof that each world does what its description says. */
final class SmallWorldsTest {
    static List<SmallWorld> worlds() {
        return SmallWorlds.all();
    }

    /** Three kinds of world in each protocol. The long tests search all worlds, and deeper. */
    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "pbft/client/liar-0",
                "minbft/crash/liar-1",
                "pbft/one-view-change/liar-0",
                "pbft/checkpoint/liar-1",
                "minbft/one-view-change/liar-0",
                "minbft/epoch/liar-2"
            })
    @FirstCasesInGate
    void everyHistoryWithOneDisturbanceHolds(String name) {
        holds(SearchTest.world(name), Depth.QUICK);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("worlds")
    @Tag("long")
    void andMakesProgressInEveryWorld(SmallWorld world) {
        holds(world, new Depth(1, 1));
    }

    /** One replica executes in view 0, another restarts from its state, and the third needs their COMMITs of view 1. */
    @Test
    @Tag("long")
    void aReplicaCatchesUpThoughOnlyOnePeerRemembersWhatIsCommitted() {
        holds(SearchTest.world("pbft/checkpoint/liar-3"), new Depth(2, 2));
    }

    private static void holds(SmallWorld world, Depth depth) {
        Exploration result = new Search(world, CoreFactory.PRODUCTION).run(depth);

        assertThat(result.counterexample().map(Counterexample::violation))
                .as("tools/simulate/simulate explore %s --depth %d", world, depth.safety())
                .isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("worlds")
    @FirstCasesInGate(8)
    void theRoundsReachWhatTheWorldIsAbout(SmallWorld world) {
        List<String> rounds = new Search(world, CoreFactory.PRODUCTION)
                .undisturbed().play(10_000, cluster -> {}).stream()
                        .takeWhile(event -> !event.contains("is timely from now on"))
                        .toList();

        for (String goal :
                goals(world.family().replaceAll(".*/", ""), world.family().startsWith("pbft"))) {
            assertThat(rounds).as(goal).anyMatch(event -> event.matches(".*" + goal + ".*"));
        }
    }

    private static List<String> goals(String kind, boolean isPbft) {
        return switch (kind) {
            case "one-view-change", "crash" -> List.of("RequestExecuted", "Commit\\[.*view=view 1");
            // Undisturbed, both requests are committed by then, and MinBFT does not propose them again.
            case "two-view-changes" ->
                List.of("RequestExecuted", isPbft ? "Commit\\[.*view=view 2" : "ViewEntered\\[view=view 2");
            case "power-after-proposal", "power-after-votes" ->
                List.of("replica [0-9] crashes", "RequestExecuted", "ViewEntered\\[view=view 1");
            case "checkpoint" -> List.of("CheckpointStable", "ViewEntered\\[view=view 1");
            case "map-transfer" -> List.of("StatePart.*nodes=.node", "StateTransferFinished");
            case "map-checkpoint" -> List.of("CheckpointStable");
            case "transfer" -> List.of("StateTransferFinished");
            case "catch-up" ->
                List.of("replica [0-9] receives from replica [0-9]: Fetch(Batch|Log)", "RequestExecuted");
            case "every-type" -> List.of("CheckpointStable");
            case "epoch" -> List.of("RejoinExecuted", "RequestExecuted\\[request=client 2", "ViewEntered");
            case "epoch-transfer" -> List.of("RejoinExecuted", "StateTransferStarted", "ViewEntered");
            case "rejoin" -> List.of("batch \\w+ with a REJOIN", "RequestExecuted\\[request=client 2", "ViewEntered");
            case "rejoin-after-vote" ->
                List.of("REJOIN of replica", "RequestExecuted\\[request=client 2", "ViewEntered");
            case "client" -> List.of("client 0 receives .*: Reply.*#1,", "client 0 receives .*: ReadReply");
            default -> throw new AssertionError("say what the world " + kind + " is about");
        };
    }
}
