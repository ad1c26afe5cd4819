package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.Writes;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Results;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Window;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReplayCheckTest {
    private static final ReplicaId SELF = new ReplicaId(1);
    private static final SequenceNumber AT = new SequenceNumber(3);

    private final ConfigAndKeys keys = ConfigAndKeys.pbft(4);
    private final MessageValidator validator = new MessageValidator(keys.config(), new PbftRules(keys.config()));
    private final Effects effects = new Effects();
    private final List<Results> log = new ArrayList<>();

    private Window window;
    private ReplayCheck check;
    private boolean halted;
    private String haltReason = "";
    private Writes writes = Writes.NONE;

    @BeforeEach
    void restart() {
        window = new Window(keys.config().limits(), SequenceNumber.ZERO);
        check = new ReplayCheck(SELF, keys.replicaSealer(1), window, effects);
        log.forEach(check::recall);
    }

    private void results(boolean areLast, String... values) {
        List<Result> results = Arrays.stream(values)
                .map(value -> Result.ok(Bytes.wrap(value.getBytes(StandardCharsets.UTF_8))))
                .toList();
        check.onResults(
                new Event.Executed(AT, results, writes, Collections.nCopies(results.size(), Result.NO_WRITES)),
                areLast);
        apply();
    }

    private static Writes writes(String digestOf) {
        return new Writes(Digest.sha256(digestOf.getBytes(StandardCharsets.UTF_8)), Optional.empty());
    }

    private void apply() {
        for (Effect effect : effects.take()) {
            if (effect instanceof Effect.Halt halt) {
                halted = true;
                haltReason = halt.reason();
            }
            if (effect instanceof Effect.Persist record) {
                Validation read = validator.validate(record.record(), new Peer.OfReplica(SELF));
                assertThat(record.sequenceNumber())
                        .as("how long the store keeps it")
                        .isGreaterThanOrEqualTo(AT);
                log.add((Results) ((Validation.Accepted) read).message().message());
            }
        }
    }

    @Test
    void theSameResultsPassAndAreNotStoredAgain() {
        results(true, "a", "b");
        restart();

        results(true, "a", "b");

        assertThat(halted).isFalse();
        assertThat(log).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"a,c", "c,b", "b,a", "ab,''"})
    void otherResultsStopTheReplicaAfterEveryRestart(String first, String second) {
        results(true, "a", "b");

        for (int run = 0; run < 2; run++) {
            halted = false;
            restart();
            results(true, first, second);
            assertThat(halted).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"x,y,false", "z,y,true", "x,z,true"})
    void theWritesOfEachPortionMustBeTheSame(String first, String second, boolean halts) {
        writes = writes("x");
        results(false, "a");
        writes = writes("y");
        results(true, "b");
        restart();

        writes = writes(first);
        results(false, "a");
        assertThat(halted).isEqualTo(!first.equals("x"));
        writes = writes(second);
        results(true, "b");

        assertThat(halted).isEqualTo(halts);
        assertThat(log).hasSize(4);
    }

    @Test
    void writesAreRecordedFirstAndWhereEarlierReleasesExpectNothing() {
        writes = writes("x");
        results(true, "a");

        assertThat(log).extracting(Results::sequenceNumber).containsExactly(SequenceNumber.ZERO, AT);
        assertThat(log).extracting(Results::position).containsOnly(AT);
    }

    @Test
    void aLogWithoutWritesPassesAndThenBindsThem() {
        results(true, "a");
        restart();
        writes = writes("x");
        results(true, "a");
        assertThat(halted).isFalse();

        restart();
        writes = writes("y");
        results(true, "a");
        assertThat(halted).isTrue();

        halted = false;
        log.add(ReplayCheck.voiding(SELF, SequenceNumber.ZERO));
        restart();
        results(true, "a");
        assertThat(halted).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWriteMayBeDroppedUnlessAnEarlierReleaseHasKeptIt(boolean isOfEarlierRelease) {
        Writes dropping = new Writes(writes("x").digest(), Optional.of("remove the mark"));
        writes = isOfEarlierRelease ? Writes.NONE : dropping;
        results(true, "a");

        writes = dropping;
        for (int run = 0; run < 2; run++) {
            halted = false;
            restart();
            results(true, "a");
            assertThat(halted).isEqualTo(isOfEarlierRelease);
        }
    }

    @Test
    void aDroppedWriteThatAlsoChangesAResultStillNamesTheMark() {
        results(true, "one entry");

        restart();
        writes = new Writes(writes("x").digest(), Optional.of("remove the mark"));
        results(true, "no entries");

        assertThat(haltReason).contains("remove the mark");
    }

    @Test
    void aReplayThatBeginsAtALaterBatchPasses() {
        Event.Executed next = new Event.Executed(AT.next(), List.of(Result.ok(Bytes.EMPTY)));
        results(true, "a");
        check.onResults(next, true);
        apply();
        restart();

        check.onResults(next, true);

        assertThat(effects.take()).isEmpty();
    }

    @Test
    void aRefusalIsAnotherResultThanItsReason() {
        results(true, "a");
        restart();

        check.onResults(new Event.Executed(AT, List.of(Result.refused(Bytes.wrap(new byte[] {'a'})))), true);
        apply();

        assertThat(halted).isTrue();
    }

    @Test
    void aBatchThatWasCutShortIsCheckedAsFarAsItCameAndThenWhole() {
        results(false, "a");
        restart();
        results(true, "a", "b");
        assertThat(halted).isFalse();

        restart();
        results(false, "a");
        results(true, "c");
        assertThat(halted).isTrue();
    }

    @Test
    void resultsOfAWrongStateBindNobodyButLaterOnesDo() {
        results(true, "wrong");
        check.onDiverged();
        apply();
        restart();
        results(true, "right");
        assertThat(halted).isFalse();

        restart();
        results(true, "wrong");
        assertThat(halted).isTrue();
    }

    /** The replies of a portion leave before the rest of its batch is executed. */
    @Test
    void otherResultsInTheFirstPortionStopTheReplicaAtOnce() {
        results(false, "a");
        results(true, "b");
        restart();

        results(false, "c");

        assertThat(halted).isTrue();
    }

    @Test
    void resultsAreLeftToReplayUntilAStoredStateCoversThemOrTheyAreVoided() {
        results(true, "a");
        restart();
        assertThat(check.hasResultsAfter(new SequenceNumber(2))).isTrue();
        assertThat(check.hasResultsAfter(AT)).isFalse();

        check.recall(ReplayCheck.voiding(SELF, AT));

        assertThat(check.hasResultsAfter(SequenceNumber.ZERO)).isFalse();
    }

    @Test
    void recalledResultsNoLongerBindAReplicaThatHasDiverged() {
        results(true, "wrong");
        restart();

        check.onDiverged();
        results(true, "right");

        assertThat(halted).isFalse();
    }

    @Test
    void fewerResultsThanBeforeStopTheReplica() {
        results(false, "a");
        results(true, "b");
        restart();

        results(true, "a");

        assertThat(halted).isTrue();
    }

    @Test
    void resultsAreSyncedOnceForLocalReadsAlsoIfAnEarlierRunWroteThem() {
        results(true, "a");
        for (int run = 0; run < 2; run++) {
            check.syncResults();
            check.syncResults();
            assertThat(effects.take())
                    .singleElement()
                    .matches(effect -> effect instanceof Effect.Persist record && record.binds());
            restart();
        }
    }

    @Test
    void resultsThatAreVoidedOrStableNeedNoSync() {
        results(true, "wrong");
        check.onDiverged();
        apply();
        check.syncResults();
        assertThat(effects.take()).isEmpty();

        results(true, "right");
        window.moveTo(new SequenceNumber(keys.config().limits().get(Limit.CHECKPOINT_INTERVAL)));
        check.syncResults();
        assertThat(effects.take()).isEmpty();
    }

    @Test
    void aRepairAndARestartDoNotHideHowFarTheReplicaHasBeen() {
        results(true, "a");
        check.onDiverged();
        apply();
        restart();

        assertThat(check.hasResultsAfter(SequenceNumber.ZERO)).isFalse();
        assertThat(check.hasBeenBeyond(AT.plus(-1))).isTrue();
        assertThat(check.hasBeenBeyond(AT)).isFalse();
    }
}
