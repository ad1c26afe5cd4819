package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.simulator.network.LinkConditions;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replica 0 is faulty. It orders no request, but its own REJOIN and null batches, and casts no vote. Default limits, and links
 * of 5 ms that lose nothing. It needs no more than what CHECKPOINTs and HANDOVERs tell it.
 */
class PrimaryThatEndsEpochsTest {
    private static final ReplicaId FAULTY = new ReplicaId(0);
    private static final int SECONDS = 20;

    /** Four windows in about 0.7 seconds. */
    private static final int BATCHES_IN_TWO_MILLIS = 3;

    private final Scenario cluster =
            Scenario.pbft(4).played(0).limit(Limit.CLIENT_TIMEOUT, 3_600_000).start();
    private Epoch epoch;
    private Sealer sealer;
    private long last;

    @Test
    @DisplayName("P5 a primary that orders no request is replaced")
    @Tag("long")
    void p5APrimaryThatOrdersNoRequestIsReplaced() throws InvalidKeyException {
        play(false);
    }

    @Test
    @DisplayName("P5 so is one that ends each epoch before a request has waited for viewTimeoutMillis")
    void p5EndingEpochsDoesNotKeepItInOffice() throws InvalidKeyException {
        play(true);
    }

    private void play(boolean rejoins) throws InvalidKeyException {
        cluster.network(new LinkConditions(5_000_000, 0, 0, 1, 0, 0, 0));
        ScriptedClient client = cluster.client(0);
        client.invoke("put x 5");

        for (int millis = 0; millis < SECONDS * 1000 && !client.isIdle(); millis += 2) {
            propose(rejoins);
            cluster.runFor(Duration.ofMillis(2));
        }

        assertThat(client.results().values())
                .as(
                        "results after %d s, in %s and %s; the primary was suspected %d times",
                        SECONDS,
                        cluster.config(1).epoch(),
                        cluster.status(1).view(),
                        cluster.count(Notice.PrimarySuspected.class))
                .containsExactly("ok");
    }

    private void propose(boolean rejoins) throws InvalidKeyException {
        ClusterConfig config = cluster.config(1);
        if (!backups().allMatch(backup -> cluster.config(backup).epoch().equals(config.epoch()))) {
            return;
        }
        if (!config.epoch().equals(epoch)) {
            epoch = config.epoch();
            last = epoch.begin().value();
            sealer = new Sealer(
                    config.clusterId(),
                    epoch.code(),
                    0,
                    SignatureScheme.named(config.signatureScheme())
                            .signer(cluster.identity(0).key()));
            if (rejoins) {
                Bytes nonce = Bytes.wrap(new byte[Rejoin.NONCE_BYTES]);
                propose(Batches.of(sealer.seal(new Rejoin(FAULTY, 1, 0, nonce, Bytes.EMPTY))));
            }
        }
        long stable = backups()
                .mapToLong(backup -> cluster.status(backup).stable().value())
                .min()
                .orElseThrow();
        for (int i = 0;
                i < BATCHES_IN_TWO_MILLIS && last < stable + config.limits().get(Limit.WINDOW);
                i++) {
            propose(Batches.nullBatch());
        }
    }

    private void propose(Batch batch) {
        SequenceNumber at = new SequenceNumber(++last);
        cluster.played(0)
                .broadcast(sealer.seal(new PrePrepare(FAULTY, View.ZERO, at, batch.digest(), Optional.of(batch))));
    }

    private static IntStream backups() {
        return IntStream.rangeClosed(1, 3);
    }
}
