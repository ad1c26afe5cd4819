package dev.quorate.simulator;

import static dev.quorate.core.Protocol.PBFT;
import static dev.quorate.simulator.Seeds.only;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.message.MessageType;
import dev.quorate.simulator.broken.BrokenCores;
import dev.quorate.simulator.broken.BrokenStores;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.Trigger;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.testing.FirstCasesInGate;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs in which the power fails before a sync. They hold, and fail without the rules that make late syncs safe. */
final class OneSyncRunsTest {
    private static final long MILLI = 1_000_000;

    /** The power of these replicas fails again and again, just after a proposal. Syncs take longer than messages. */
    private static Seeds losingPower(Simulation simulation, int... replicas) {
        return Seeds.of(simulation)
                .where(plan -> plan.clients().get(0).operations() > 15
                        && plan.clients().get(0).operations() < 30)
                .timely(3_000 * MILLI)
                .edited(draft -> {
                    draft.timing = new NodeTiming(20 * MILLI, 0, 0, 0);
                    draft.faults = IntStream.range(0, 3)
                            .mapToObj(i -> new Fault(
                                    i,
                                    Fault.Kind.POWER_FAILURE,
                                    0,
                                    5 * MILLI,
                                    Seeds.replicas(replicas),
                                    0,
                                    Optional.of(new Trigger(
                                            Trigger.Moment.SENDS_PROPOSAL, 2 + 4 * i, i * MILLI / 2, false))))
                            .toList();
                });
    }

    private static void requireBroken(Seeds broken, String invariant, String words) {
        Violation found = broken.firstViolation();

        assertThat(found.explanation()).contains(words);
        assertThat(found.invariant()).isEqualTo(invariant);
    }

    @Test
    void allReplicasMayLoseTheirLastVotes() {
        losingPower(only(PBFT), 0, 1, 2, 3)
                .reach(Situation.ALL_DOWN, Situation.RECORD_LOST, Situation.PRIMARY_IN_DOUBT);
    }

    @Test
    void aBackupInDoubtAbstains() {
        losingPower(only(PBFT), 3).reach(Situation.BACKUP_ABSTAINS);
    }

    @Test
    void backupsInDoubtAskForAnotherViewIfTheyAreNeeded() {
        losingPower(only(PBFT), 2, 3).reach(Situation.BACKUP_IN_DOUBT_MISSED);
    }

    @Test
    void aVoteIsVerifiedOnlyIfItCounts() {
        Seeds.of(only(PBFT))
                .withLiar(1, ByzantineKind.CORRUPTS)
                .reach(Situation.SURPLUS_VOTE_DROPPED, Situation.DEFERRED_VOTE_FORGED);
    }

    @Test
    void aSingleReplicaGetsOverItsDoubt() {
        losingPower(only(PBFT).replicas(1), 0).reach(Situation.RECORD_LOST, Situation.PRIMARY_IN_DOUBT);
    }

    @Test
    void withoutDoubtAReplicaVotesAgain() {
        requireBroken(losingPower(only(PBFT).cores(BrokenCores.withoutDoubt()), 0, 1, 2, 3), "keeps-its-word", "");
    }

    @Test
    void anExecutionMayNotOvertakeTheSyncOfTheOwnCommit() { // The own COMMIT completes a quorum only if those of
        // others have overtaken a PREPARE.
        Seeds seeds = Seeds.of(only(PBFT).cores(BrokenCores.executingBeforeTheSync()))
                .where(plan ->
                        plan.conditions().reordering() > 0.5 && plan.timing().maxSyncNanos() > 0);

        assertThat(seeds.runs()
                        .flatMap(run -> run.violation().stream())
                        .filter(found -> found.explanation().contains("before a quorum's votes are durable"))
                        .map(Violation::invariant)
                        .findFirst())
                .contains("durable-first");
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
                Seeds.of(only(protocol).cores(BrokenStores.notWaitingFor(type)))
                        .timely(3_000 * MILLI)
                        .withFaults(new Fault(0, Fault.Kind.CRASH, 200 * MILLI, 3_000 * MILLI, Seeds.replicas(0), 0)),
                "durable-first",
                "before it has synced");
    }

    /** The discard that follows a STABLE syncs, too. So this needs a run in which something comes between them. */
    @Test
    @Tag("long")
    void nothingMayOvertakeTheSyncOfAStable() {
        requireBroken(
                Seeds.of(only(PBFT, Feature.MAP, Feature.MAP_TRANSFERS, Feature.RANDOM_FAULTS)
                                .cores(BrokenStores.notWaitingFor(MessageType.STABLE)))
                        .maxRuns(150),
                "durable-first",
                "before it has synced");
    }
}
