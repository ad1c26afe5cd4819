package dev.quorate.core.smr.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Unsigned;
import dev.quorate.core.message.Obstacle;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Results;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.execution.ReplayCheck;
import dev.quorate.core.smr.request.Uploads;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The states from which a replica serves no local read. */
class LocalAnswersTest extends TestParts {
    private static final RequestId READ = new RequestId(new ClientId(0), 1, Read.FIRST_LOCAL);

    private Mode mode = Mode.NORMAL;
    private final ReplayCheck replay = new ReplayCheck(SELF, parts.sealer, parts.window, parts.effects);
    private final LocalAnswers local = new LocalAnswers(
            SELF,
            parts.execution,
            parts.sessions,
            replay,
            new Uploads(SELF, SMALL, parts.sealer, parts.effects),
            () -> mode);

    private void assertAnswer(Runnable action, Obstacle obstacle) {
        assertThat(step(action).of(Effect.SendToClient.class))
                .map(send -> (Object) send.reply().message())
                .containsExactly(ReadReply.refusing(SELF, READ, obstacle));
    }

    private void assertRefused(Obstacle obstacle) {
        assertAnswer(() -> assertThat(local.admits(READ, 0)).isFalse(), obstacle);
    }

    private void assertResultWithheld(Obstacle obstacle) {
        assertAnswer(() -> local.onDone(new Event.ReadDone(READ, seq(0), Result.ok(Bytes.EMPTY))), obstacle);
    }

    @Test
    void aReplicaBelowTheStableCheckpointLags() {
        stable(4);

        assertRefused(Obstacle.LAGGING);
    }

    @Test
    void aReplicaWhoseServiceIsGettingAStateLags() {
        parts.execution.beginInstall(seq(4), state("a"));

        assertRefused(Obstacle.LAGGING);
    }

    @Test
    void aRestartedReplicaServesNoOlderStateThanBefore() {
        replay.recall(new Results(SELF, seq(2), Unsigned.ROOT));
        executeUpTo(1);
        assertRefused(Obstacle.REPLAYING);

        schedule(batch(1));
        assertThat(local.admits(READ, 0)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"REJOINING", "DIVERGED"})
    void aReplicaUnderRepairNeitherBeginsNorAnswersARead(Mode repairing) {
        mode = repairing;

        assertRefused(Obstacle.REPAIRING);
        assertResultWithheld(Obstacle.REPAIRING);
    }

    @Test
    void theLastStateOfAnEpochIsNotServed() {
        Bookkeeping.End end =
                new Bookkeeping.End(1, seq(4), Renewal.of(keys.config()).encode());
        Bookkeeping.Head head = new Bookkeeping.Head(0, Optional.of(end), new TreeMap<>(), Bytes.EMPTY);
        parts.execution.install(seq(4), TestImages.of(Bookkeeping.of(head, parts.sessions), Bytes.EMPTY));

        assertRefused(Obstacle.BETWEEN_EPOCHS);
        assertResultWithheld(Obstacle.BETWEEN_EPOCHS);
    }

    /** A reader may still be in the state before, which may have been wrong. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadThatOutlastsItsStateIsNotAnswered(boolean isInstalled) {
        FastReads reads = new FastReads(keys.config(), null, local, parts.execution, parts.effects, () -> mode);
        Verified<Read> read = keys.clientSealer(0).seal(new Read(READ, Bytes.EMPTY));
        assertThat(step(() -> reads.onRead(read)).of(Effect.Read.class)).hasSize(1);
        if (isInstalled) {
            reads.onInstalled();
        } else {
            parts.execution.beginInstall(seq(4), state("a"));
        }
        assertAnswer(() -> reads.onDone(new Event.ReadDone(READ, seq(0), Result.ok(Bytes.EMPTY))), Obstacle.BUSY);
    }
}
