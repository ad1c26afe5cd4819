package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.ReqCheckpoint;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.usig.UsigBudget;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What replicas do when the budget of their USIGs is spent. */
final class BudgetStepsTest extends History {
    private static final int RESERVE = 1000;

    private void left(long... uis) {
        for (int id = 0; id < uis.length; id++) {
            machine(id).handle(new Event.BudgetRead(new UsigBudget(uis[id], 5000, RESERVE)));
        }
        cluster.run();
    }

    private void tellAll(Verified<? extends Message> message) {
        cluster.machines().forEach(machine -> machine.handle(new Event.Received(message)));
        cluster.run();
    }

    private void assertNobodyIsStalledAndTheViewIs(long view) {
        assertThat(cluster.machines()).allSatisfy(machine -> {
            assertThat(machine.status().view().number()).isEqualTo(view);
            assertThat(machine.status().hasOrderable()).isFalse();
        });
    }

    @Test
    void requestsWaitWithoutBlameAndThenShareOneUi() {
        begin(3);
        left(0, 3, 15);

        cluster.execute(3);
        for (int i = 0; i < 20; i++) {
            cluster.tick(5);
            cluster.repeat();
            tellAll(cluster.keys.complaint(60_000));
        }

        assertThat(said(machine(0), MinPrepare.class)).isEmpty();
        assertThat(cluster.machines())
                .allMatch(machine -> sent(machine, ReqViewChange.class).isEmpty());
        assertNobodyIsStalledAndTheViewIs(0);
        left(1);
        assertThat(said(machine(0), MinPrepare.class)).hasSize(1);
        assertThat(machine(2).executed).hasSize(3);
    }

    @Test
    void aReplicaWithMoreLeftThanTheOthersIsNotStalled() {
        begin(3);
        left(0, 0, 5000);

        cluster.execute(1);
        cluster.tick(50);

        assertNobodyIsStalledAndTheViewIs(0);
    }

    @Test
    void aPrimaryWithLessLeftThanTheOthersIsReplaced() {
        begin(3);
        left(0, UsigBudget.MARGIN, UsigBudget.MARGIN);

        cluster.execute(1);
        cluster.tick(50);

        assertThat(machine(0).executed).hasSize(1);
        assertNobodyIsStalledAndTheViewIs(1);
    }

    @Test
    void aPrimaryThatSpendsTheReserveIsReplacedAndTheNextIsNotBlamedForIt() {
        begin(3);
        left(5000, 0, 0);
        left(4750, -RESERVE / 4, -RESERVE / 4);
        cluster.tick(20);
        assertNobodyIsStalledAndTheViewIs(0);

        left(4749, -RESERVE / 4 - 1, -RESERVE / 4 - 1);
        cluster.tick(50);

        assertNobodyIsStalledAndTheViewIs(1);
    }

    @Test
    void onlyAChangeThatIsSignedOpensTheReserve() {
        begin(3);
        left(0, 0, 0);
        ClusterConfig next =
                ClusterChange.of(cluster.first).usigSetting("burst", "9").next();
        SignedChange unsigned = SignedChange.of(cluster.first, next, List.of());

        tellAll(change(1, unsigned));
        cluster.tick(5);
        assertThat(said(machine(0), MinPrepare.class)).isEmpty();
        tellAll(change(2, unsigned.signedBy(cluster.first, List.of(cluster.keys.replica(0), cluster.keys.replica(1)))));
        cluster.tick(5);

        assertThat(machine(2).config().usig().orElseThrow().settings()).containsEntry("burst", "9");
    }

    @Test
    void aSignedChangeThatCannotBeOrderedOpensNothing() {
        begin(3);
        left(0, 0, 0);
        cluster.execute(1);

        tellAll(change(3, signed(ClusterChange.of(cluster.first).usigSetting("burst", "9"))));
        cluster.tick(50);

        assertThat(said(machine(0), MinPrepare.class)).isEmpty();
        assertNobodyIsStalledAndTheViewIs(0);
    }

    @Test
    void aChangeThatCouldFailAndBeReplayedWaitsForTheBudget() {
        begin(3);

        left(0, 0, 0);
        int proposed = said(machine(0), MinPrepare.class).size();

        tellAll(change(1, signed(ClusterChange.of(machine(0).config()).raiseServiceVersion())));

        assertThat(machine(0).status().pendingRequests()).isEqualTo(1);
        assertThat(said(machine(0), MinPrepare.class)).hasSize(proposed);
    }

    @Test
    void aPrimaryThatSpendsEachRefillOnNobodyIsReplaced() {
        begin(3, 1, 2);
        backupsHave(0);
        cluster.execute(1);

        for (int refill = 0; refill < UsigBudget.MARGIN; refill++) {
            backupsHave(1);
            cluster.tick(3);
            assertNobodyIsStalledAndTheViewIs(0);
            backupsHave(0);
        }
        cluster.tick(50);
        assertNobodyIsStalledAndTheViewIs(1);
        backupsHave(1);

        assertThat(machine(2).executed).hasSize(1);
    }

    @Test
    void aPrimaryIsNotBlamedForWhatItSpentBeforeARequestCame() {
        begin(3);
        left(100, 100, 100);
        left(0, 0, 0);

        cluster.execute(1);
        cluster.tick(100);

        assertNobodyIsStalledAndTheViewIs(0);
    }

    private void backupsHave(long uis) {
        cluster.machines().forEach(backup -> backup.handle(new Event.BudgetRead(new UsigBudget(uis, 5000, RESERVE))));
        cluster.tick(1);
    }

    private SignedChange signed(ClusterChange change) {
        return SignedChange.of(
                change.inForce(), change.next(), List.of(cluster.keys.replica(0), cluster.keys.replica(1)));
    }

    private Verified<Request> change(long number, SignedChange change) {
        RequestId id = new RequestId(new ClientId(0), 1, number);
        return cluster.keys.request(machine(0).config(), new Request(id, change.encode(), Request.Kind.CHANGE));
    }

    @Test
    void aRejoinWaitsForTheBudgetWithoutBlame() {
        begin(3);
        left(0, 0, 0);
        machine(2).forget();

        cluster.tick(50);
        assertThat(said(machine(0), MinPrepare.class)).isEmpty();
        assertThat(sent(machine(1), ReqViewChange.class)).isEmpty();
        left(1);
        cluster.tick(20);

        assertThat(machine(2).config().epoch().isFirst()).isFalse();
    }

    @Test
    void aRejoinCannotTakeTheRefillFromAnOlderRequest() {
        begin(3);
        left(0, 0, 0);
        cluster.execute(1);
        cluster.tick(1);
        machine(2).forget();
        cluster.tick(20);

        left(1);
        cluster.tick(20);

        assertThat(said(machine(0), MinPrepare.class)
                        .get(0)
                        .batch()
                        .orElseThrow()
                        .requests())
                .hasSize(1);
        assertThat(machine(2).config().epoch().isFirst()).isFalse();
    }

    @Test
    void aPeerCannotSpendTheReserveOnEmptyCheckpoints() {
        begin(3, 0, 1);
        left(0, 0);

        cluster.tell(0, List.of(seal(new ReqCheckpoint(new ReplicaId(2), new SequenceNumber(1)))));

        assertThat(said(machine(0), MinPrepare.class)).isEmpty();
    }
}
