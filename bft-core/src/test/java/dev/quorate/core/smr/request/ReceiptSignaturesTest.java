package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.RecordingSigner;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clients take turns for an external signer, and repeated requests cost it nothing. */
class ReceiptSignaturesTest {
    private static final ReplicaId SELF = new ReplicaId(1);

    private final ConfigAndKeys keys =
            ConfigAndKeys.pbft(4).with(Limit.SESSIONS_PER_CLIENT, 1).with(Limit.REQUESTS_PER_SESSION, 4);
    private final RecordingSigner signer = new RecordingSigner(keys.replica(1));
    private final Sealer sealer = new Sealer(keys.config(), 1, signer, Optional.empty());
    private final SessionTable sessions = new SessionTable(keys.config().limits());
    private final Effects effects = new Effects();
    private final Replies replies = new Replies(
            SELF,
            keys.config(),
            sealer,
            sessions,
            new Uploads(SELF, keys.config().limits(), sealer, effects),
            new Readings(keys.config().limits()));

    private RequestId execute(int client, int number) {
        RequestId request = new RequestId(new ClientId(client), 7, number);
        SequenceNumber at = new SequenceNumber(number);
        Origin origin = new Origin(at, 2, Instant.EPOCH, 4, Optional.empty());
        Result stated = new Statement(origin, request.client(), Digest.sha256(), Result.ok(Bytes.EMPTY)).toResult();
        sessions.schedule(request, at);
        Completions.complete(sessions, at, List.of(request), List.of(stated));
        replies.executed(request, stated, View.ZERO);
        return request;
    }

    /** The requests that get their replies, one in each round. */
    private List<RequestId> signAll() {
        boolean hasMore = true;
        while (hasMore) {
            int before = signer.lengths().size();
            hasMore = replies.signNext(View.ZERO);
            assertThat(signer.lengths()).hasSizeLessThanOrEqualTo(before + 1);
        }
        return effects.take().stream()
                .map(sent -> ((Reply) ((Effect.SendToClient) sent).reply().message()).request())
                .toList();
    }

    @Test
    void eachKeptResultIsSignedOnce() {
        List<RequestId> kept = IntStream.rangeClosed(1, 4)
                .mapToObj(number -> execute(0, number))
                .toList();
        signAll();
        for (int i = 0; i < 20; i++) {
            RequestId request = kept.get(i % 4);
            replies.again(request, sessions.answer(request).orElseThrow(), View.ZERO, i % 3 == 0);
            replies.onTick();
            assertThat(signAll()).containsExactly(request);
        }
        assertThat(signer.lengths()).hasSize(4);
    }

    @Test
    void clientsTakeTurnsAndNothingIsSignedDuringTheExecution() {
        IntStream.rangeClosed(1, 4).forEach(number -> execute(0, number));
        RequestId neighbour = execute(1, 1);

        assertThat(signer.lengths()).isEmpty();
        assertThat(signAll()).hasSize(5).element(1).isEqualTo(neighbour);
    }

    @Test
    void resultsThatAreGoneAreNotSigned() {
        IntStream.rangeClosed(1, 100).forEach(number -> execute(0, number));

        assertThat(signAll()).extracting(RequestId::number).containsExactly(97L, 98L, 99L, 100L);
        assertThat(signer.lengths()).hasSize(4);
    }

    @Test
    void aClientDisplacesOnlyItsOwnSignatures() {
        RequestId neighbour = execute(1, 1);
        RequestId oldest = execute(0, 1);
        Result ofOldest = sessions.answer(oldest).orElseThrow();
        signAll();
        for (int number = 2; number <= 5; number++) {
            execute(0, number);
            signAll();
        }
        replies.again(neighbour, sessions.answer(neighbour).orElseThrow(), View.ZERO, false);

        assertThat(signAll()).containsExactly(neighbour);
        assertThat(signer.lengths()).hasSize(6);

        replies.again(oldest, ofOldest, View.ZERO, false);
        assertThat(signAll()).as("a remembered signature would be sent at once").isEmpty();
    }

    @Test
    void aRememberedSignatureNeedsNoTurn() {
        RequestId request = execute(0, 1);
        signAll();

        replies.again(request, sessions.answer(request).orElseThrow(), View.ZERO, false);

        assertThat(effects.take()).hasSize(1);
    }

    @Test
    void onlyAsManyReceiptsWaitAsAClientHasKeptResults() {
        ReceiptSignatures signatures =
                new ReceiptSignatures(sealer, keys.config().limits());
        for (int number = 1; number <= 6; number++) {
            signatures.signOrOwe(
                    new ReceiptSignatures.Owed(new RequestId(new ClientId(0), 7, number), true), Digest.sha256());
        }

        assertThat(IntStream.range(0, 4)
                        .mapToObj(turn -> signatures.next().request().number()))
                .containsExactly(3L, 4L, 5L, 6L);
        assertThat(signatures.owesAny()).isFalse();
    }
}
