package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The votes that a replica need not verify, and the replies that a primary need not send. */
class SparedWorkTest {
    private Steps primary = Steps.replica(0, Limits.defaults());
    private long number;

    private boolean repliesWith(String result) {
        Verified<Request> request = primary.request(0, ++number, "a");
        primary.on(request).whatever().commits(number, batch(request)).whatever();
        return !primary.executed(number, result)
                .step()
                .of(Effect.SendToClient.class)
                .isEmpty();
    }

    @Test
    void aPrepareIsSurplusOnlyIfItAddsToACertificateOfThisView() {
        Steps backup = Steps.backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        Prepare third = prepare(3, 0, 1, batch);
        assertThat(backup.isSurplus(third)).isFalse();
        assertThat(backup.after(prePrepare(0, 1, batch)).isSurplus(third)).isFalse();

        assertThat(backup.after(prepare(2, 0, 1, batch)).isSurplus(third)).isTrue();
        assertThat(backup.isSurplus(prepare(3, 1, 1, batch))).isFalse();
        assertThat(backup.isSurplus(prepare(3, 0, 1, Batches.nullBatch()))).isFalse();
    }

    @Test
    void thePrimaryRepliesToTheFirstRequestAndWithItsShareOfLargeResults() {
        assertThat(repliesWith("small")).isTrue();
        assertThat(repliesWith("small")).isFalse();
        assertThat(Stream.generate(() -> repliesWith("x".repeat(2000))).limit(4))
                .containsOnlyOnce(true);
    }

    @Test
    void thePrimaryRepliesForAWhileAfterAClientHasRepeatedARequest() {
        repliesWith("first");
        primary.on(primary.request(0, 1, "a")).whatever();

        primary.afterTicks(100);
        assertThat(repliesWith("small")).isTrue();
        primary.afterTicks(1);
        assertThat(repliesWith("small")).isFalse();
    }

    @Test
    void thePrimaryRepliesWhileABackupIsDisconnected() {
        repliesWith("first");
        primary.on(new Event.PeerDisconnected(new ReplicaId(3))).whatever().afterTicks(200);

        assertThat(repliesWith("small")).isTrue();
    }

    @Test
    void thePrimaryAlwaysRepliesWithFastReads() {
        primary = Steps.withFastReads(0, Limits.defaults());
        repliesWith("first");

        assertThat(repliesWith("small")).isTrue();
    }
}
