package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.RecordingSigner;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestCluster;
import dev.quorate.core.View;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Repeated requests cost an external signer nothing. */
class ReceiptSignaturesTest {
    private static final ReplicaId SELF = new ReplicaId(1);

    private final TestCluster keys =
            TestCluster.pbft(4).with(Limit.SESSIONS_PER_CLIENT, 1).with(Limit.REQUESTS_PER_SESSION, 4);
    private final RecordingSigner signer = new RecordingSigner(keys.replica(1));
    private final Sealer sealer = new Sealer(keys.config(), 1, signer, Optional.empty());
    private final Replies replies = new Replies(
            SELF,
            keys.config(),
            sealer,
            new Uploads(SELF, keys.config().limits(), sealer, new Effects()),
            new Readings(keys.config().limits()));

    private void repeat(int client, int number, boolean isForwarded) {
        RequestId request = new RequestId(new ClientId(client), 7, number);
        Origin origin = new Origin(new SequenceNumber(number), 2, Instant.EPOCH, 4, Optional.empty());
        Result stated = new Statement(origin, request.client(), Digest.sha256(), Result.ok(Bytes.EMPTY)).toResult();
        replies.again(request, stated, View.ZERO, isForwarded);
        replies.onTick();
    }

    @Test
    void eachKeptResultIsSignedOnce() {
        for (int i = 0; i < 20; i++) {
            repeat(0, 1 + i % 4, i % 3 == 0);
        }
        assertThat(signer.lengths()).hasSize(4);
    }

    @Test
    void aClientDisplacesOnlyItsOwnSignatures() {
        repeat(1, 1, false);
        for (int number = 1; number <= 5; number++) {
            repeat(0, number, false);
        }
        repeat(1, 1, false);
        assertThat(signer.lengths()).hasSize(6);
        repeat(0, 1, false);
        assertThat(signer.lengths()).hasSize(7);
    }
}
