package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replica 3 has forgotten nothing, and only says that it has; or somebody else says so. K = 4, L = 8. */
class FaultyRejoinTest extends FourReplicas {
    private int nonces;

    /** What replica 3 says in the epoch that the others are in, each time with another nonce. */
    private Verified<Rejoin> rejoin() {
        return rejoin(1);
    }

    private Verified<Rejoin> rejoin(long incarnation) {
        Bytes nonce = Digest.sha256(Steps.bytes("nonce " + nonces++)).toBytes();
        return cluster.sealer(3, 0).seal(new Rejoin(new ReplicaId(3), incarnation, 0, nonce, Bytes.EMPTY));
    }

    private void show(Verified<Rejoin> rejoin, int... to) {
        for (int replica : to) {
            cluster.deliver(replica, rejoin);
        }
    }

    private long renewals() {
        return renewals(0);
    }

    private long renewals(int replica) {
        return cluster.epoch(replica).renewals();
    }

    @Test
    @DisplayName("X4 a replica that says REJOIN all the time ends an epoch in four windows, and the others work on")
    void x4ARejoinAgainAndAgain() {
        cluster.cutOff(3);
        for (int i = 0; i < 100; i++) {
            show(rejoin(), 0, 1, 2);
            show(rejoin(), 2, 0, 1);
            execute(1);
            cluster.tick(1);
            passOver(3);
        }
        cluster.tick(1);
        assertThat(cluster.executed(0)).hasSize(100).isEqualTo(cluster.executed(1));
        long positions = cluster.status(0).executed().value();
        assertThat(renewals()).isBetween(2L, 1 + positions / 32);
        assertThat(cluster.notices(Notice.PrimarySuspected.class))
                .allMatch(suspected -> suspected.primary().value() == 3);
    }

    /** Otherwise each primary would be suspected in turn for not ordering what it does not know. */
    @Test
    @DisplayName("C6 a REJOIN that its sender does not show to the primary is passed on: nobody suspects the primary")
    void c6ARejoinThatThePrimaryIsNotShown() {
        cluster.cutOff(3);
        for (int epochs = 1; epochs <= 3; epochs++) {
            cluster.tick(50 << Math.max(0, epochs - 2)); // Each repetition waits twice as long as the last.
            int primary = cluster.status(0).primary().value();
            show(rejoin(), (primary + 1) % 3, (primary + 2) % 3);
            for (int ticks = 0; ticks < 14 && renewals() < epochs; ticks++) {
                execute(3);
                cluster.tick(1);
            }
            assertThat(renewals()).isEqualTo(epochs);
        }
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }

    @Test
    @DisplayName("C6 a REJOIN may be lost on its way to the primary: it is passed on again, less and less often")
    void c6ARejoinIsPassedOnAgain() {
        AtomicInteger passedOn = new AtomicInteger();
        cluster.lose((from, to, message) -> message.type() == MessageType.REJOIN && passedOn.incrementAndGet() < 4);
        cluster.cutOff(3);
        show(rejoin(), 1);
        cluster.tick(7);
        assertThat(passedOn).hasValue(3);
        cluster.tick(1);
        assertThat(passedOn).hasValue(4);
        assertThat(renewals()).isEqualTo(1);
    }

    @Test
    @DisplayName("C6 that the epoch cannot end yet for a REJOIN is not laid to the primary's account")
    void c6ARejoinThatComesTooEarly() {
        cluster.cutOff(3);
        show(rejoin(), 0, 1, 2);
        cluster.tick(1);
        assertThat(renewals()).isEqualTo(1);
        show(rejoin(), 1, 2);
        cluster.lose((from, to, message) -> message.type() == MessageType.CHECKPOINT);
        cluster.tick(30);
        assertThat(renewals()).isEqualTo(1);
        cluster.lose((from, to, message) -> false);
        cluster.tick(30);
        assertThat(renewals()).isEqualTo(2);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }

    /** Replica 0 is dead, and nobody has anything else to suspect it for. */
    @Test
    @DisplayName("C6 how long a REJOIN has waited in lower views is not laid to the primary's account")
    void c6ARejoinThatWaitedInALowerView() {
        cluster.cutOff(0);
        show(rejoin(), 1, 2);
        for (int ticks = 0; ticks < 30 && renewals(1) == 0; ticks++) {
            assertThat(cluster.status(1).view()).isLessThanOrEqualTo(new View(1));
            cluster.tick(1);
        }
        assertThat(renewals(1)).isEqualTo(1);
    }

    @Test
    @DisplayName("C6 a replica that waits for its own service does not lay a REJOIN to the primary's account")
    void c6ARejoinWhileTheServiceIsBusy() {
        cluster.keepBusy();
        execute(1);
        cluster.tick(1);
        cluster.cutOff(3);
        show(rejoin(), 1, 2);
        cluster.lose((from, to, message) -> message.type() == MessageType.REJOIN);
        cluster.tick(15);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }

    /** Somebody else had the replica's key, and sent one REJOIN. Then the replica is set up anew, on an empty disk. */
    @ParameterizedTest
    @ValueSource(longs = {1L << 16, 1L << 62})
    @DisplayName("C6 one REJOIN with a high incarnation does not keep its replica from rejoining later")
    void c6ARejoinWithAHighIncarnation(long incarnation) {
        cluster.cutOff(3);
        show(rejoin(incarnation), 0, 1, 2);
        cluster.tick(30);
        cluster.heal(3);

        cluster.restartAmnesic(3);
        cluster.tick(60);

        assertThat(renewals()).isEqualTo(2);
        assertThat(cluster.status(3).rejoining()).isEmpty();
    }

    // --- what replica 3 never said, or not now

    @Test
    @DisplayName("K1 a REJOIN of an earlier epoch ends none")
    void k1ARejoinOfAnEarlierEpoch() {
        Verified<Rejoin> old = rejoin();
        show(old, 0, 1, 2);
        cluster.tick(1);
        assertThat(renewals()).isEqualTo(1);
        execute(40);

        show(old, 0, 1, 2);
        cluster.tick(30);

        assertThat(renewals()).isEqualTo(1);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }

    @Test
    @DisplayName("K1 a primary that proposes a REJOIN of an earlier epoch gets no votes")
    void k1AnOldRejoinInABatch() {
        Verified<Rejoin> old = rejoin();
        show(old, 0, 1, 2);
        cluster.tick(1);
        assertThat(renewals()).isEqualTo(1);
        assertRefused(proposal(Batches.of(old)), RejectionReason.FORGED_REQUEST);
    }

    @Test
    @DisplayName("P2 a primary that proposes a REJOIN that its replica never said gets no votes")
    void p2AForgedRejoinInABatch() throws InvalidKeyException {
        Rejoin invented = new Rejoin(new ReplicaId(2), 1, 0, Bytes.wrap(new byte[Rejoin.NONCE_BYTES]), Bytes.EMPTY);
        Sealer forger = new Sealer(
                keys.config().clusterId(),
                0,
                2,
                SignatureScheme.named(keys.config().signatureScheme())
                        .signer(keys.replica(0).key()));
        assertRefused(forger.seal(invented), RejectionReason.BAD_SIGNATURE);
        assertRefused(proposal(Batches.of(forger.seal(invented))), RejectionReason.BAD_SIGNATURE);
    }

    /** Of replica 0, in the epoch that all are in. */
    private Verified<PrePrepare> proposal(Batch batch) {
        SequenceNumber next = cluster.status(1).executed().next();
        return cluster.sealer(0, 1)
                .seal(new PrePrepare(new ReplicaId(0), View.ZERO, next, batch.digest(), Optional.of(batch)));
    }

    private void assertRefused(Verified<? extends Message> message, RejectionReason reason) {
        assertThatThrownBy(() -> cluster.deliver(1, message)).hasMessageContaining(reason.name());
    }
}
