package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.message.MessageType;
import dev.quorate.simulator.broken.BrokenCores;
import dev.quorate.simulator.broken.BrokenStores;
import dev.quorate.simulator.situation.Situation;
import dev.quorate.testing.FirstCasesInGate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seeds in which the power fails before a sync. They hold, and fail without the rules that make late syncs safe. */
final class OneSyncRunsTest {
    private static final long LOSES_A_VOTE = 108;

    private static Simulation simulation() {
        return Simulation.ofRegisters().atNewestLevel();
    }

    private static void requireReached(SimulationResult result, String situations) {
        for (String name : situations.split(" ", -1)) {
            assertThat(result.coverage().of(Situation.valueOf(name).description()))
                    .as("%s. If the seed has lost it, take one that reaches it", name)
                    .isPositive();
        }
    }

    private static void requireBroken(Simulation broken, String invariant, String words) {
        requireBroken(broken.run(LOSES_A_VOTE), invariant, words);
    }

    private static void requireBroken(SimulationResult result, String invariant, String words) {
        assertThat(result.violation()).hasValueSatisfying(found -> {
            assertThat(found.explanation()).contains(words);
            assertThat(found.invariant()).isEqualTo(invariant);
        });
    }

    @ParameterizedTest
    @CsvSource({
        LOSES_A_VOTE + ", ALL_DOWN RECORD_LOST PRIMARY_IN_DOUBT",
        "659, BACKUP_ABSTAINS BACKUP_IN_DOUBT_MISSED REPLY_SPARED",
        "426, SURPLUS_VOTE_DROPPED DEFERRED_VOTE_FORGED"
    })
    void aSeedHoldsAndReachesItsSituations(long seed, String situations) {
        requireReached(simulation().run(seed).requireHolds(), situations);
    }

    @Test
    void aSingleReplicaGetsOverItsDoubt() {
        requireReached(simulation().replicas(1).run(6).requireHolds(), "RECORD_LOST PRIMARY_IN_DOUBT");
    }

    @Test
    void withoutDoubtAReplicaVotesAgain() {
        requireBroken(simulation().cores(BrokenCores.withoutDoubt()), "keeps-its-word", "");
    }

    @Test
    void anExecutionMayNotOvertakeTheSyncOfTheOwnCommit() {
        requireBroken(
                simulation().cores(BrokenCores.executingBeforeTheSync()),
                "durable-first",
                "before a quorum's votes are durable");
    }

    @ParameterizedTest
    @CsvSource({
        "PBFT, PREPARE",
        "MINBFT, MIN_COMMIT",
        "PBFT, NEW_VIEW",
        "PBFT, VIEW_CHANGE",
        "PBFT, CHECKPOINT",
        "MINBFT, MIN_PREPARE",
        "MINBFT, MIN_NEW_VIEW",
        "MINBFT, CHECKPOINT"
    })
    @FirstCasesInGate(2)
    void nothingMayOvertakeTheSyncOfARecordThatBinds(Protocol protocol, MessageType type) {
        requireBroken(
                simulation().protocol(protocol).cores(BrokenStores.notWaitingFor(type)),
                "durable-first",
                "before it has synced");
    }

    /** The discard that follows a STABLE syncs, too. So this needs a seed in which something comes between them. */
    @Test
    @Tag("long")
    void nothingMayOvertakeTheSyncOfAStable() {
        requireBroken(
                simulation()
                        .cores(BrokenStores.notWaitingFor(MessageType.STABLE))
                        .run(64),
                "durable-first",
                "before it has synced");
    }
}
