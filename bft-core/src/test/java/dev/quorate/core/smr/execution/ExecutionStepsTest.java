package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.View;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What execution does about reconfigurations, a new version of the service, and about sessions that end. */
class ExecutionStepsTest extends TestParts {
    ExecutionStepsTest() {
        use(keys, new CommonParts());
    }

    private void raiseServiceVersion() {
        parts.epochEnd.execute(signed(ClusterChange.of(keys.config()).raiseServiceVersion()), seq(1));
    }

    private Bytes signed(ClusterChange change) {
        return SignedChange.of(keys.config(), change.next(), List.of(keys.replica(0), keys.replica(1), keys.replica(2)))
                .encode();
    }

    private Request requestFor(ClusterChange change) {
        return new Request(request(0, 1, 1).message().id(), signed(change), Request.Kind.CHANGE);
    }

    private StateImage endEpoch(boolean isMigrationUndone) {
        executeUpTo(3);
        schedule(Batches.nullBatch());
        Event.Executed last = new Event.Executed(
                seq(4), List.of(), ChangedKeys.NONE, isMigrationUndone, List.of(), Event.NO_DEADLINE);
        return TestImages.of(parts.execution.complete(last, View.ZERO).orElseThrow(), Bytes.EMPTY);
    }

    @Test
    void theServiceMigratesOnlyAtTheEndOfTheEpoch() {
        raiseServiceVersion();

        assertThat(parts.epochEnd.migrationAt(seq(3))).isEmpty();
        assertThat(parts.epochEnd.migrationAt(seq(4))).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void theLastStateHasTheNewVersionUnlessTheMigrationWasUndone(boolean isUndone, int version) {
        raiseServiceVersion();
        StateImage last = endEpoch(isUndone);

        assertThat(step(() -> parts.execution.beginInstall(seq(4), last)).effects())
                .containsExactly(new Effect.InstallState(seq(4), last, version));
    }

    @Test
    void onlyAChangeOfTheServiceVersionIsAMigration() {
        ClusterConfig config = keys.config();

        assertThat(ChangeKind.of(requestFor(ClusterChange.of(config).raiseServiceVersion()), config))
                .isEqualTo(ChangeKind.MIGRATION);
        assertThat(ChangeKind.of(requestFor(ClusterChange.of(config).limit(Limit.PIPELINE_DEPTH, 3)), config))
                .isEqualTo(ChangeKind.PLAIN);
    }

    @Test
    void aChangeThatADecisionRefusesDoesNotEndTheEpoch() {
        Request change = requestFor(ClusterChange.of(keys.config()).raiseServiceVersion());
        parts.execution.refuse((request, at) -> true);

        schedule(Batches.of(List.of(keys.clientSealer(0).seal(change)), 0, Bytes.EMPTY, Bytes.EMPTY));
        bare.complete(new Event.Executed(seq(1), List.of()));
        executeUpTo(4);

        assertThat(parts.execution.hasEnded()).isFalse();
        assertThat(parts.sessions.answer(change.id()))
                .contains(Result.refusedByDecision(CallRules.of(keys.config()).maxResultBytes()));
    }

    @Test
    void aRecoveryMayEndTheEpochOnlyWhereTheProtocolAllowsIt() {
        use(keys, new CommonParts() {
            @Override
            public ProtocolState protocolState(ClusterConfig config) {
                return new ProtocolState() {
                    @Override
                    public SequenceNumber earliestEnd(SequenceNumber at) {
                        return seq(Math.max(at.value(), 2));
                    }
                };
            }
        });

        executeUpTo(1);
        assertThat(parts.execution.mayEndNow()).isFalse();
        executeUpTo(2);
        assertThat(parts.execution.mayEndNow()).isTrue();
    }

    @Test
    void theLastStateOfAnEpochKeepsTheNamesOfItsClients() {
        ClusterConfig.ClientInfo bank = keys.config().clients().get(0).withName(Optional.of("bank"));
        use(keys.in(keys.config().toBuilder().clients(List.of(bank)).build()), new CommonParts());
        raiseServiceVersion();

        assertThat(Bookkeeping.headOf(endEpoch(false)).retention().names()).containsOnly(Map.entry(bank.id(), "bank"));
    }

    @Test
    void theWaitingRequestsOfAClosedSessionAreDropped() {
        schedule(batch(1));
        parts.pool.offer(request(0, 1, 3), 1);
        Request close = new Request(request(0, 1, 2).message().id(), Bytes.EMPTY, Request.Kind.CLOSE);

        schedule(Batches.of(List.of(keys.clientSealer(0).seal(close)), 0, Bytes.EMPTY, Bytes.EMPTY));

        assertThat(parts.pool.all()).isEmpty();
    }

    @Test
    void theOutcomesOfABatchEndWithThoseOfItsTimers() {
        Result call = Result.ok(Bytes.EMPTY);
        Result timer = Result.refused(Bytes.EMPTY);
        Event.Executed fired =
                new Event.Executed(seq(1), List.of(call), ChangedKeys.NONE, false, List.of(timer), Event.NO_DEADLINE);

        assertThat(fired.outcomes()).containsExactly(call, timer);
        assertThat(fired.hasFiredTimers()).isTrue();
        assertThat(new Event.Executed(seq(1), List.of(call)).hasFiredTimers()).isFalse();
    }
}
