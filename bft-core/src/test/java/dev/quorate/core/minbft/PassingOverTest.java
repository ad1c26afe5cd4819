package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new primary passes over the positions that it has seen committed: rule 8 of docs/internals/minbft.md. */
final class PassingOverTest extends History {
    @ParameterizedTest(name = "after {0} requests in its view")
    @ValueSource(ints = {0, 1})
    void aRestartedPrimaryContinuesAfterThePositionsThatItSkipped(int requests) {
        begin(3);
        cluster.execute(2);
        changeTo(1);
        cluster.cutOff(0);
        cluster.execute(requests);

        machine(1).restart();
        cluster.execute(2 - requests);

        assertThat(positionsProposedBy(1)).containsExactly(3L, 4L);
        assertThat(machine(2).executed).hasSize(4);
    }

    @Test
    void aPrimaryThatCrashesWhileItsFirstPrepareIsCertifiedProposesItOnce() {
        begin(3);
        cluster.execute(2);
        changeTo(1);
        cluster.cutOff(0);
        machine(1).hold(Event.Certified.class);
        cluster.execute(1);

        machine(1).restart();
        machine(1).release();
        cluster.tick(5);
        cluster.execute(1);

        assertThat(positionsProposedBy(1)).containsExactly(3L, 4L);
        assertThat(machine(2).executed).hasSize(4);
    }

    @Test
    void aLaterPrimaryThatNeverSawTheBatchFindsIt() {
        begin(3);
        cluster.cutOff(2);
        cluster.execute(1);
        changeTo(1);
        assertThat(positionsProposedBy(1)).isEmpty();

        cluster.cutOff(0);
        cluster.heal(2);
        changeTo(2);
        cluster.execute(1);
        cluster.tick(9);

        assertThat(machine(2).executed).containsExactly("op1", "op2");
        assertThat(machine(2).status().view()).isEqualTo(new View(2));
    }

    @Test
    void backupsGetTheVoteThatAFaultyReplicaShowedOnlyToTheNewPrimary() {
        begin(5, 1, 2, 3);
        Verified<MinPrepare> proposal = prepare(0, 1, batch(1));
        cluster.tell(1, List.of(proposal, commit(4, proposal)));

        changeTo(1);
        cluster.tick(5);

        assertThat(positionsProposedBy(1)).isEmpty();
        assertThat(cluster.machines()).allMatch(machine -> machine.executed.size() == 1);
    }

    @Test
    void theEpochEndsIfItsRejoinWasPassedOver() {
        begin(3);
        cluster.lose((from, to, type) -> type == MessageType.MIN_COMMIT && to == 0);
        machine(2).forget();
        cluster.tick(3);
        assertThat(positionsProposedBy(0)).containsExactly(1L);

        cluster.lose((from, to, type) -> false);
        changeTo(1);
        cluster.tick(5);

        // Null batches or one marker. Later positions belong to the next epoch.
        assertThat(positionsProposedBy(1))
                .filteredOn(at -> at <= Cluster.INTERVAL)
                .isEqualTo(List.of(2L));
        assertThat(cluster.machines())
                .noneMatch(machine -> machine.config().epoch().isFirst());
    }

    /** With a slow USIG, the null batches up to the next checkpoint take longer than a request may wait. A marker replaces them all. */
    @Test
    void aRequestDoesNotWaitForTheNullBatchesOfAThirdView() {
        begin(3);
        changeTo(1);
        changeTo(2);
        machine(0).hold(Event.Certified.class);
        changeTo(3);
        machine(0).doNext(); // VIEW-CHANGE
        machine(0).doNext(); // NEW-VIEW
        cluster.run();
        cluster.execute(1);

        machine(0).release();
        cluster.tick(1);

        assertThat(said(machine(0), MinPrepare.class))
                .extracting(prepare -> prepare.batch().orElseThrow().requests().size())
                .isEqualTo(List.of(0, 1));
    }

    /** Each correct replica hears that all others ask for this view. */
    private void changeTo(long view) {
        for (int id = 0; id < cluster.first.n(); id++) {
            Verified<ReqViewChange> wish = seal(new ReqViewChange(new ReplicaId(id), new View(view)));
            cluster.machines().stream()
                    .filter(machine -> !machine.id.equals(wish.message().replica()))
                    .forEach(machine -> machine.handle(new Event.Received(wish)));
        }
        cluster.run();
    }

    private List<Long> positionsProposedBy(int replica) {
        return said(machine(replica), MinPrepare.class).stream()
                .map(prepare -> prepare.sequenceNumber().value())
                .toList();
    }
}
