package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.View;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replica that has forgotten what it said takes part again in the next epoch, and streams go on there. */
final class EpochTest extends History {
    private static final int TICKS = 90;

    /** A replica loses its store, and the others end the epoch for its sake. */
    private void forget(int replica) {
        Machine other = machine((replica + cluster.first.n() - 1) % cluster.first.n());
        long renewals = other.config().epoch().renewals();
        machine(replica).forget();
        cluster.tick(TICKS);
        assertThat(other.config().epoch().renewals()).isEqualTo(renewals + 1);
    }

    @Test
    void c6AReplicaWithoutItsStoreTakesPartInTheNextEpoch() {
        begin(3);
        cluster.execute(11);

        forget(2);

        cluster.cutOff(0);
        cluster.execute(20);
        assertThat(machine(2).executed).hasSize(31).isEqualTo(machine(1).executed);
    }

    @Test
    void u3AReplicaThatLosesItsCounterAgainAndAgainComesBackEachTime() {
        begin(3);
        for (int life = 1; life <= 3; life++) {
            cluster.execute(3);
            forget(2);
        }
        cluster.cutOff(1);
        cluster.execute(3);
        assertThat(machine(2).executed).hasSize(12);
    }

    /** Replica 1 gets the NEW-VIEW of its forgotten life from a peer, and later leads a view with the same number. */
    @Test
    void c6ANewViewFromBeforeARejoinIsNotMistakenForItsOwn() {
        begin(5);
        cluster.execute(2);
        replacePrimaryZero();
        Verified<MinNewView> forgotten = sent(machine(1), MinNewView.class).get(0);
        cluster.heal(0);
        machine(1).forget();
        machine(1).receive(forgotten.frame(), 2);
        cluster.tick(2 * TICKS);
        assertThat(machine(1).config().epoch().renewals()).isEqualTo(1);
        replacePrimaryZero();

        machine(1).restart();
        machine(1).receive(forgotten.frame(), 2);
        cluster.tick(3);
        cluster.execute(1);

        assertThat(machine(2).executed).hasSize(cluster.requests());
        assertThat(machine(2).status().view()).isEqualTo(new View(1));
    }

    private void replacePrimaryZero() {
        cluster.cutOff(0);
        cluster.request();
        cluster.tick(TICKS);
        assertThat(machine(1).status().view()).isEqualTo(new View(1));
    }

    /** Nobody else has what it said last: where that is missing its stream goes on nowhere. */
    @Test
    void c6AReplicasLastMessagesAreForwardedAcrossSeveralEpochs() {
        begin(5);
        cluster.execute(5);
        cluster.lose((from, to, type) -> from == 1 && type == MessageType.MIN_COMMIT);
        cluster.execute(2);
        cluster.cutOff(1);
        cluster.lose((from, to, type) -> false);
        forget(4);
        forget(4);

        cluster.heal(1);
        cluster.tick(TICKS);
        cluster.cutOff(0);
        cluster.cutOff(3);
        cluster.execute(5);
        assertThat(machine(1).executed).hasSize(12).isEqualTo(machine(2).executed);
    }

    /** Without the state of an epoch, a replica handles nothing in it, not even its own messages. Nobody else has these. */
    @Test
    void c6OwnMessagesThatWaitAreTakenIntoTheNextEpoch() {
        begin(5);
        cluster.execute(5);
        cluster.lose((from, to, type) -> from == 1 && type == MessageType.MIN_COMMIT);
        cluster.execute(2);
        cluster.cutOff(1);
        forget(4);
        cluster.lose((from, to, type) ->
                (to == 1 && type == MessageType.STATE_PART) || (from == 1 && type == MessageType.MIN_PAST));
        cluster.heal(1);
        cluster.tick(TICKS);
        assertThat(machine(1).config().epoch().renewals()).isEqualTo(1);
        forget(4);
        cluster.tick(3 * TICKS);

        cluster.lose((from, to, type) -> false);
        cluster.tick(TICKS);
        cluster.cutOff(0);
        cluster.cutOff(3);
        cluster.execute(5);
        assertThat(machine(2).executed).hasSize(12);
    }

    @Test
    void c7IfMoreThanFReplicasLoseTheirStoresTheClusterStallsAndReportsIt() {
        begin(3);
        cluster.execute(5);
        machine(1).forget();
        machine(2).forget();
        cluster.tick(TICKS);
        cluster.execute(1);

        assertThat(machine(0).executed).hasSize(5);
        assertThat(notices(machine(1), Notice.TooManyRejoin.class)).hasSize(1);
    }

    /** It does not know yet from where on its own stream matters, so it cannot tell what it has said there. */
    @ParameterizedTest(name = "restarts every {1} ticks, after {0} requests")
    @CsvSource({"4, 2", "5, 5"})
    void c5AReplicaWithoutItsEpochsStateSendsNothingTwice(int requests, int ticks) {
        begin(5);
        cluster.execute(requests);
        cluster.cutOff(0);
        forget(4);
        cluster.lose((from, to, type) -> to == 0 && type == MessageType.STATE_PART);
        cluster.heal(0);
        for (int i = 0; i < 3; i++) {
            cluster.request();
            cluster.tick(ticks);
            machine(0).restart();
        }

        cluster.lose((from, to, type) -> false);
        cluster.tick(TICKS);
        cluster.execute(1);
        assertThat(machine(0).executed).hasSize(cluster.requests());
    }
}
