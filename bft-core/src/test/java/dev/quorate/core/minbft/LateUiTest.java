package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.smr.Event;
import org.junit.jupiter.api.Test;

/**
 * Nobody lies. The USIG of replica 2 stalls over a COMMIT of view 1, while the others change the view and go on. Then it answers.
 * Ten seconds later, replica 1 crashes: one fault of three.
 */
final class LateUiTest extends History {
    @Test
    void aReplicaTakesPartAgainOnceItsUsigHasAnswered() {
        begin(3);
        changeTo(1);
        machine(2).hold(Event.Certified.class);
        cluster.execute(1);
        Event ui = machine(2).stallUsig();
        changeTo(3);
        cluster.tick(3); // Replica 2 gets the BEGIN, and follows.
        cluster.execute(40);
        machine(2).handle(ui);
        cluster.tick(100);
        assertThat(machine(2).executed).hasSize(cluster.requests());

        cluster.cutOff(1);
        cluster.request();
        cluster.tick(30);

        assertThat(machine(2).executed).as("%s", cluster).hasSize(cluster.requests());
    }

    private void changeTo(long view) {
        for (int id = 0; id < 3; id++) {
            ReplicaId from = new ReplicaId(id);
            Event wish = new Event.Received(seal(new ReqViewChange(from, new View(view))));
            cluster.machines().stream().filter(to -> !to.id.equals(from)).forEach(to -> to.handle(wish));
        }
        cluster.run();
    }
}
