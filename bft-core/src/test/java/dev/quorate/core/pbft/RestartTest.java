package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that restarts with its store goes on as itself. K = 4, L = 8. */
class RestartTest extends FourReplicas {
    private final Verified<Read> read =
            keys.clientSealer(1).seal(new Read(new RequestId(new ClientId(1), 1, 1), Steps.bytes("get")));

    private void restartAll() {
        for (int replica = 0; replica < 4; replica++) {
            cluster.restart(replica);
        }
        cluster.tick(2 * LoopbackCluster.REPAIR_TICKS);
    }

    @Test
    @DisplayName("C2 all restart at once: everything that was executed is there, and they go on")
    void c2AllRestartAtOnce() {
        for (int done = 0; done < 21; done++) {
            execute(1);
            restartAll();
            for (int replica = 0; replica < 4; replica++) {
                assertThat(cluster.executed(replica)).hasSize(done + 1).isEqualTo(cluster.executed(0));
            }
        }
    }

    @Test
    @DisplayName(
            "C2 all restart beyond the stable checkpoint: whoever lags gets the stable state from them nevertheless")
    void c2TheStableStateIsThereForOthersAfterARestart() {
        cluster.cutOff(3);
        cluster.lose((from, to, message) ->
                message instanceof Checkpoint vote && vote.sequenceNumber().equals(new SequenceNumber(12)));
        execute(14);
        assertThat(cluster.stable(0)).isEqualTo(new SequenceNumber(8));
        restartAll();
        cluster.lose((from, to, message) -> false);
        cluster.cutOff(2);
        cluster.heal(3);
        cluster.tick(20);
        assertThat(cluster.executed(3)).hasSize(14).isEqualTo(cluster.executed(0));
        assertThat(cluster.stable(3)).isEqualTo(new SequenceNumber(12));
    }

    @Test
    @DisplayName("C4 a replica that voted for a batch before it restarted votes for no other one there")
    void c4NoVoteContradictsOneFromBeforeTheRestart() {
        cluster.lose((from, to, message) -> message.type() == MessageType.PREPARE);
        execute(1);
        cluster.restart(2);
        cluster.takeSent();
        Verified<PrePrepare> other = keys.replicaSealer(0)
                .seal(new PrePrepare(
                        new ReplicaId(0),
                        View.ZERO,
                        new SequenceNumber(1),
                        Batches.nullBatch().digest(),
                        Optional.of(Batches.nullBatch())));
        cluster.deliver(2, other);
        assertThat(cluster.notices(Notice.Equivocation.class)).hasSize(1);
        assertThat(cluster.takeSent()).doesNotContain(new ReplicaId(2) + " PREPARE");
    }

    @Test
    @DisplayName("C3 a crash between keeping a state and vouching for it: the replica vouches for it when it is back")
    void c3AStateIsVouchedForAfterTheRestart() {
        cluster.cutOff(3);
        cluster.lose((from, to, message) -> message.type() == MessageType.CHECKPOINT);
        execute(4);
        cluster.lose((from, to, message) -> false);
        cluster.loseLastRecords(0, MessageType.CHECKPOINT, 1);
        cluster.restart(0);
        cluster.tick(25);
        for (int replica = 0; replica < 3; replica++) {
            assertThat(cluster.stable(replica)).isEqualTo(new SequenceNumber(4));
        }
    }

    @Test
    @DisplayName("D2 PREPAREs of which a crash left some are no certificate: no COMMIT rests on them")
    void d2PartOfACertificateIsNone() {
        cluster.lose((from, to, message) -> message.type() == MessageType.COMMIT);
        execute(1);
        cluster.loseLastRecords(3, MessageType.PREPARE, 1);
        AtomicInteger commits = new AtomicInteger();
        cluster.lose((from, to, message) -> {
            if (from == 3 && message.type() == MessageType.COMMIT) {
                commits.incrementAndGet();
            }
            return to == 3 && message.type() == MessageType.PREPARE;
        });
        cluster.restart(3);
        cluster.tick(3);
        assertThat(commits).hasValue(0);
        cluster.lose((from, to, message) -> false);
        cluster.tick(3);
        assertThat(cluster.executed(3)).containsExactly("op0");
    }

    @Test
    @DisplayName(
            "D2 a null batch that a NEW-VIEW proposes and that was not voted for before a crash is kept before it is")
    void d2ProposalOfTheNewViewAlone() {
        cluster.lose((from, to, message) -> message instanceof PrePrepare proposal
                && proposal.sequenceNumber().equals(new SequenceNumber(1)));
        execute(2);
        cluster.lose((from, to, message) -> message.type() == MessageType.COMMIT);
        cluster.disconnect(0);
        cluster.tick(1);
        assertThat(cluster.status(3).view()).isEqualTo(new View(1));
        cluster.loseLastRecords(3, MessageType.PREPARE, 100);
        cluster.loseLastRecords(3, MessageType.PRE_PREPARE, 100);
        cluster.restart(3);
        cluster.tick(5);
        // Now it has prepared, and said so. That is still so after another restart.
        cluster.restart(3);
        List<Long> prepared = new ArrayList<>();
        cluster.lose((from, to, message) -> {
            if (to == 2 && from == 3 && message instanceof ViewChange left) {
                left.prepared().forEach(p -> prepared.add(p.sequenceNumber().value()));
            }
            return false;
        });
        cluster.disconnect(1);
        cluster.tick(5);
        assertThat(prepared).contains(1L);
    }

    /** A replica that had only its COMMIT on disk, and not the PREPAREs, could not show what prepared. */
    @Test
    @DisplayName("A7 what prepared before all restarted is found by the next view")
    void a7WhatPreparedSurvivesInTheNextView() {
        cluster.lose((from, to, message) -> message.type() == MessageType.COMMIT);
        execute(1);
        assertThat(cluster.executed(1)).isEmpty();
        cluster.lose((from, to, message) -> false);
        cluster.disconnect(0);
        for (int replica = 1; replica < 4; replica++) {
            cluster.restart(replica);
        }
        for (int replica = 1; replica < 4; replica++) {
            cluster.deliverDisconnect(replica, 0);
        }
        cluster.tick(5);
        for (int replica = 1; replica < 4; replica++) {
            assertThat(cluster.status(replica).view()).isEqualTo(new View(1));
            assertThat(cluster.executed(replica)).containsExactly("op0");
        }
    }

    @Test
    @DisplayName("C5 a replica that restarts in the middle of a view change is in the right view, again and again")
    void c5RestartInTheMiddleOfAViewChange() {
        execute(3);
        cluster.disconnect(0);
        for (int round = 0; round < 5; round++) {
            for (int replica = 1; replica < 4; replica++) {
                View before = cluster.status(replica).view();
                cluster.restart(replica);
                assertThat(cluster.status(replica).view()).isEqualTo(before);
            }
        }
        for (int replica = 1; replica < 4; replica++) {
            cluster.deliverDisconnect(replica, 0);
        }
        cluster.tick(8);
        cluster.request(1, "after", 1, 2, 3);
        cluster.tick(3);
        for (int replica = 1; replica < 4; replica++) {
            assertThat(cluster.executed(replica)).containsExactly("op0", "op1", "op2", "after");
            cluster.restart(replica);
            assertThat(cluster.status(replica).view()).isEqualTo(new View(1));
        }
    }

    /**
     * A write completes with three of four replicas, and one of these restarts with an older state. With a replica that
     * is behind and a faulty one it could return the old value.
     */
    @Test
    @DisplayName("A17, L5 a replica that restarts answers no fast read before it is where it may have been")
    void l5AFastReadAfterARestart() {
        execute(3);
        cluster.restart(3);
        cluster.tick(3);
        for (int at = 3; at < 8; at++) {
            assertThat(cluster.status(3).executed()).isEqualTo(new SequenceNumber(at));
            cluster.deliver(3, read);
            assertThat(cluster.reads()).isEmpty();
            execute(1);
        }
        cluster.deliver(3, read);
        assertThat(cluster.reads()).containsExactly(3);
    }

    @Test
    @DisplayName("A17, L5 who had diverged goes back, and answers fast reads only beyond all that it has acknowledged")
    void l5AFastReadAfterAWrongStateWasReplaced() {
        execute(3);
        cluster.executed(3).set(0, "wrong");
        execute(1);
        cluster.tick(15);
        assertThat(cluster.executed(3)).isEqualTo(cluster.executed(0)).hasSize(4);
        for (int at = 4; at < 12; at++) {
            cluster.deliver(3, read);
            assertThat(cluster.reads()).isEmpty();
            execute(1);
        }
        cluster.deliver(3, read);
        assertThat(cluster.reads()).containsExactly(3);
    }

    /** The right state is at 4, and the replica has acknowledged what is at 6. */
    @Test
    @DisplayName("A17, L5 a replica answers no fast read while its service is getting the right state")
    void l5AFastReadWhileAWrongStateIsBeingReplaced() {
        execute(3);
        cluster.executed(3).set(0, "wrong");
        execute(3);
        cluster.restoreSlowly(3);
        cluster.tick(3);
        cluster.deliver(3, read);
        cluster.restoreAtLast(3);
        cluster.deliver(3, read);
        assertThat(cluster.reads()).isEmpty();
        assertThat(cluster.executed(3)).isEqualTo(cluster.executed(0)).hasSize(6);
    }

    @Test
    @DisplayName("a replica that waits for its own service to restore the state suspects no primary")
    void aReplicaThatRestoresItsStateBlamesNobody() {
        execute(4);
        cluster.restoreSlowly(3);
        cluster.restart(3);
        cluster.request(1, "waits", 0, 1, 2, 3);
        cluster.tick(100);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
        cluster.restoreAtLast(3);
        cluster.tick(3);
        assertThat(cluster.executed(3)).isEqualTo(cluster.executed(0)).endsWith("waits");
    }

    @Test
    @DisplayName("A17, L5 a replica that starts for the first time has acknowledged nothing")
    void l5AFastReadAfterTheFirstStart() {
        cluster.startFirst(3);
        cluster.deliver(3, read);
        assertThat(cluster.reads()).containsExactly(3);
    }

    /** Replica 3 forgets its vote by that, and a faulty primary gets another one from it. */
    @ParameterizedTest(name = "F34 a replica that contradicts itself because of an old backup stops: primary {0}")
    @ValueSource(booleans = {false, true})
    void f34ABackupIsPutBack(boolean isPrimary) {
        int replica = isPrimary ? 0 : 3;
        cluster.lose((from, to, message) -> message.type() == MessageType.COMMIT);
        Runnable putBack = cluster.backup(replica);
        cluster.deliver(replica, isPrimary ? request("a") : proposal("a"));
        if (!isPrimary) {
            cluster.deliver(1, proposal("a"));
        }
        cluster.run();

        assertThatThrownBy(() -> {
                    putBack.run();
                    cluster.deliver(replica, isPrimary ? request("b") : proposal("b"));
                    cluster.run();
                })
                .hasMessageContaining("replica " + replica + " halts")
                .hasMessageContaining("Delete its store, and restart it to rejoin");
    }

    private Verified<Request> request(String operation) {
        return keys.clientSealer(0).seal(new Request(new RequestId(new ClientId(0), 1, 1), Steps.bytes(operation)));
    }

    private Verified<PrePrepare> proposal(String operation) {
        Batch batch = Batches.of(List.of(request(operation)), 0, Bytes.EMPTY, Bytes.EMPTY);
        return keys.replicaSealer(0)
                .seal(new PrePrepare(
                        new ReplicaId(0), View.ZERO, new SequenceNumber(1), batch.digest(), Optional.of(batch)));
    }
}
