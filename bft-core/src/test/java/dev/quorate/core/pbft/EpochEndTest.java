package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.bytes;
import static dev.quorate.core.pbft.Steps.checkpoint;
import static dev.quorate.core.pbft.Steps.commit;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static dev.quorate.core.pbft.Steps.seq;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.LaterLevel;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change of the configuration at position 1 of a cluster with checkpoints after every K = 2 batches. */
class EpochEndTest {
    private static final Limits LIMITS =
            Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 2).with(Limit.WINDOW, 4);

    private ConfigAndKeys keys;
    private ClusterConfig next;
    private Steps backup;

    EpochEndTest() {
        useLevel(Versions.newestLevel());
    }

    private void useLevel(int level) {
        keys = ConfigAndKeys.of(Protocol.PBFT, 4, 4, LIMITS, true).atLevel(level);
        next = ClusterChange.of(keys.config()).limit(Limit.PIPELINE_DEPTH, 3).next();
        backup = Steps.of(1, keys);
    }

    private Steps primaryWith(Limits limits) {
        return Steps.of(
                0,
                ConfigAndKeys.of(Protocol.PBFT, 4, 4, limits, true)
                        .at(keys.config().versions()));
    }

    private Verified<Request> change(long number) {
        SignedChange signed =
                SignedChange.of(keys.config(), next, List.of(keys.replica(0), keys.replica(1), keys.replica(2)));
        return keys.clientSealer(0)
                .seal(new Request(new RequestId(new ClientId(0), 1, number), signed.encode(), Request.Kind.CHANGE));
    }

    private Steps order(long at, Batch batch) {
        backup.on(prePrepare(0, at, batch)).whatever();
        backup.on(prepare(2, 0, at, batch)).whatever();
        backup.on(commit(0, 0, at, batch)).nothingElse();
        return backup.on(commit(2, 0, at, batch));
    }

    @Test
    void theServiceDoesNotSeeTheChangeAndItsClientIsAnsweredInItsTurn() {
        Verified<Request> first = backup.request(0, 1, "one");
        Verified<Request> last = backup.request(0, 3, "three");
        order(1, batch(first, change(2), last)).executes(1, "one", "three").nothingElse();

        backup.executed(1, "1", "3")
                .persistsResults(1)
                .replies(first.message().id(), Result.ok(bytes("1")))
                .replies(change(2).message().id(), Result.ok(bytes("")))
                .replies(last.message().id(), Result.ok(bytes("3")))
                .nothingElse();
    }

    @Test
    void aReplicaHaltsOnceARaiseToAnUnknownLevelIsCommitted() {
        LaterLevel later = new LaterLevel(keys, keys.config());

        order(1, batch(later.request(later.signed(later.text()), 1))).halts();
    }

    @Test
    void aServiceThatPredictsIsNotAskedAboutAChange() {
        Batch batch = batch(change(1));
        Steps.predicting(1)
                .on(prePrepare(0, 1, batch))
                .persists(prePrepare(0, 1, batch))
                .broadcasts(prepare(1, 0, 1, batch))
                .nothingElse();
        Steps.predicting(0).on(change(1)).persists(prePrepare(0, 1, batch)).broadcasts(prePrepare(0, 1, batch));
    }

    @Test
    void aSecondChangeIsRefused() {
        order(1, batch(change(1), change(2))).executes(1).nothingElse();
        backup.executed(1).replies(change(1).message().id(), Result.ok(bytes("")));
        assertThat(backup.sendsToClient().whole().orElseThrow().outcome()).isEqualTo(Result.Outcome.REFUSED);
    }

    @Test
    void nothingIsExecutedBeyondTheCheckpointAndNoFastReadIsAnsweredThere() {
        order(1, batch(change(1))).executes(1).nothingElse();
        backup.executed(1).whatever();
        order(3, batch(backup.request(1, 1, "beyond"))).nothingElse();
        backup.on(read(1)).reads(id(1), "get").nothingElse();
        order(2, batch(backup.request(2, 1, "last"))).executes(2, "last").nothingElse();

        // Others may have begun the next epoch by now, and acknowledged something there.
        assertThat(backup.on(read(2)).sendsToClient().whole().orElseThrow().outcome())
                .isEqualTo(Result.Outcome.SERVICE_FAILED);
        assertThat(backup.on(new Event.ReadDone(id(1), seq(1), Result.ok(bytes("old"))))
                        .sendsToClient()
                        .whole()
                        .orElseThrow()
                        .outcome())
                .isEqualTo(Result.Outcome.SERVICE_FAILED);
        backup.executed(2, "r").whatever();
        backup.snapshotTaken(2, "state").whatever();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void theEpochEndsWithACertificateThatNamesTheNextConfiguration(int level) {
        useLevel(level);
        order(1, batch(change(1))).whatever();
        backup.executed(1).whatever();
        order(2, batch(backup.request(2, 1, "last"))).whatever();
        backup.executed(2, "r").whatever();
        Checkpoint own = backup.snapshotTaken(2, "state").effects().stream()
                .filter(Effect.Broadcast.class::isInstance)
                .map(effect ->
                        (Checkpoint) ((Effect.Broadcast) effect).message().message())
                .findFirst()
                .orElseThrow();
        Bytes text = SignedChange.of(keys.config(), next, List.of()).configuration();
        Digest configuration = Digest.sha256(text);
        assertThat(own.next()).contains(configuration);

        // One that does not say how the epoch ends is of no use to anybody who was not there.
        backup.on(checkpoint(0, 2, own.root())).nothingElse();
        backup.on(checkpoint(2, 2, own.root()).endingWith(configuration)).nothingElse();
        List<Effect> effects = backup.on(checkpoint(3, 2, own.root()).endingWith(configuration))
                .effects();

        assertThat(effects.get(effects.size() - 1)).isInstanceOfSatisfying(Effect.EndEpoch.class, end -> {
            assertThat(end.handover().message().configuration()).isEqualTo(text);
            assertThat(end.memory().at()).isEqualTo(seq(2));
        });
        // Until the next epoch has begun, events arrive that would lead to something.
        backup.on(new ReqViewChange(new ReplicaId(2), new View(1))).nothingElse();
        backup.on(new ReqViewChange(new ReplicaId(3), new View(1))).nothingElse();
        assertThat(backup.on(read(7)).effects()).isEmpty();
    }

    /** With one at a time, a busy cluster took longer than its clients waited. */
    @Test
    void thePrimaryFillsUpTheEpochAtOnceHoweverLongProposalsTake() {
        Steps primary = primaryWith(LIMITS.with(Limit.CHECKPOINT_INTERVAL, 8).with(Limit.WINDOW, 16));
        order(primary, primary.request(1, 1, "fast"), 1, 1);
        order(primary, primary.request(1, 2, "slow"), 2, 1000);

        List<Effect> effects = order(primary, change(1), 3, 2000);

        assertThat(effects.stream()
                        .filter(effect -> effect instanceof Effect.Broadcast said
                                && said.message().message() instanceof PrePrepare))
                .hasSize(1);
        assertThat(primary.status().ordered()).isEqualTo(seq(4));
    }

    /** The primary proposes a request, and the others vote for it at that time. Returns what the last vote leads to. */
    private static List<Effect> order(Steps primary, Verified<Request> request, long at, long millis) {
        Digest batch = primary.on(request).effects().stream()
                .filter(Effect.Broadcast.class::isInstance)
                .map(effect ->
                        ((PrePrepare) ((Effect.Broadcast) effect).message().message()).digest())
                .findFirst()
                .orElseThrow();
        primary.clock(millis).whatever();
        for (int backup = 1; backup <= 2; backup++) {
            primary.on(new Prepare(new ReplicaId(backup), View.ZERO, seq(at), batch))
                    .whatever();
        }
        primary.on(new Commit(new ReplicaId(1), View.ZERO, seq(at), batch)).whatever();
        return primary.on(new Commit(new ReplicaId(2), View.ZERO, seq(at), batch))
                .effects();
    }

    private static RequestId id(long number) {
        return new RequestId(new ClientId(3), 1, number);
    }

    private static Read read(long number) {
        return new Read(id(number), bytes("get"));
    }
}
