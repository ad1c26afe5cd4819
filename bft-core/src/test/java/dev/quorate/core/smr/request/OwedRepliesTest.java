package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.RecordingSigner;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.Credit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.state.Completions;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OwedRepliesTest {
    private static final ReplicaId SELF = new ReplicaId(1);
    private final Effects effects = new Effects();
    private SessionTable sessions;
    private Uploads uploads;
    private Replies replies;

    private void start(ConfigAndKeys keys, boolean isExternal) {
        Limits limits = keys.config().limits();
        Sealer sealer = isExternal
                ? new Sealer(keys.config(), 1, new RecordingSigner(keys.replica(1)), Optional.empty())
                : keys.replicaSealer(1);
        sessions = new SessionTable(limits);
        uploads = new Uploads(SELF, limits, sealer, effects);
        replies = new Replies(SELF, keys.config(), sealer, sessions, uploads, new Readings(limits));
    }

    private static RequestId id(long session, int number) {
        return new RequestId(new ClientId(0), session, number);
    }

    private static Result stated() {
        Origin origin = new Origin(new SequenceNumber(1), 2, Instant.EPOCH, 4, Optional.empty());
        return new Statement(origin, new ClientId(0), Digest.sha256(), Result.ok(Bytes.EMPTY)).toResult();
    }

    private void execute(RequestId request, int at, Result result) {
        sessions.schedule(request, new SequenceNumber(at));
        Completions.complete(sessions, new SequenceNumber(at), List.of(request), List.of(result));
        replies.executed(request, result, View.ZERO);
    }

    private List<RequestId> answered() {
        assertThat(replies.signNext(View.ZERO)).isFalse();
        return effects.take().stream()
                .map(sent -> ((Reply) ((Effect.SendToClient) sent).reply().message()).request())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReceiptLeavesAlthoughTheNextBatchWillEvictItsSession(boolean isExternal) {
        start(ConfigAndKeys.pbft(4).with(Limit.SESSIONS_PER_CLIENT, 1), isExternal);
        sessions.schedule(id(7, 1), new SequenceNumber(1));
        sessions.schedule(id(8, 1), new SequenceNumber(2));
        Completions.complete(sessions, new SequenceNumber(1), List.of(id(7, 1)), List.of(stated()));
        replies.executed(id(7, 1), stated(), View.ZERO);

        assertThat(answered()).containsExactly(id(7, 1));
    }

    @Test
    void largeRepeatsDoNotSilenceTheSmallResultsOfAnotherSession() {
        start(ConfigAndKeys.pbft(4), false);
        Result large = Result.ok(Bytes.wrap(new byte[1 << 20]));
        for (int number = 1; number <= 40; number++) {
            execute(id(7, number), number, large);
        }
        execute(id(8, 1), 41, Result.ok(Bytes.wrap(new byte[1])));
        int answers = 0;
        for (int tick = 0; tick < 100; tick++) {
            replies.onTick();
            for (int number = 1; number <= 40; number++) {
                if (!replies.hasAnsweredAgain(id(7, number), false)) {
                    replies.again(id(7, number), large, View.ZERO, false);
                }
            }
            answers += replies.hasAnsweredAgain(id(8, 1), false) ? 0 : 1;
            effects.take();
        }
        assertThat(answers).isPositive();
    }

    @Test
    void aResultBeyondTheCreditIsOfferedAndFollowedByItsDigest() {
        start(ConfigAndKeys.pbft(4), false);
        Result large = Result.ok(Bytes.wrap(new byte[4 << 10]));
        uploads.onCredit(id(7, 1), new Credit(0));

        replies.again(id(7, 1), large, View.ZERO, false);

        assertThat(effects.take())
                .<Message>extracting(
                        effect -> ((Effect.SendToClient) effect).sent().message())
                .satisfiesExactly(
                        first -> assertThat(((AnswerPart) first).isOffer()).isTrue(),
                        second -> assertThat(((Reply) second).answer()).isEqualTo(Answer.byDigest(large)));
    }
}
