package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A proposal that no later view has taken over does not wait for anything. */
final class StaleProposalTest extends History {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateProposalOfAnEarlierViewCausesNoViewChange(boolean hasTimers) {
        Keys keys = new Keys(ConfigAndKeys.of(Protocol.MINBFT, 5, 1, Limits.defaults()));
        cluster = new Cluster(rules, keys, List.of(1, 2, 3, 4));
        cluster.machines().forEach(machine -> machine.handle(new Event.Started(Bytes.EMPTY, hasTimers)));
        var late = List.of(
                prepare(0, 1, batch(1)),
                prepare(0, 2, Batches.pulse(new SequenceNumber(2), Cluster.START, Bytes.EMPTY)));
        cluster.execute(1);
        cluster.tick(30);
        assertThat(self().status().view()).isEqualTo(new View(1));
        assertThat(self().executed).hasSize(1);

        cluster.machines().forEach(machine -> cluster.tell(machine.id.value(), late));
        cluster.tick(150);

        assertThat(self().status().view()).as("%s", suspicions(2)).isEqualTo(new View(1));
    }

    /** Another correct replica may have executed the batch, and may be the only one that knows its timer. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProposalThatTheViewHasTakenOverStillWaits(boolean hasTimers) {
        takeOverAProposal(hasTimers);

        cluster.tick(150);

        assertThat(suspicions(1).isEmpty()).as("%s", suspicions(1)).isEqualTo(!hasTimers);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProposalBeyondThoseTakenOverWaitsToo(boolean hasTimers) {
        takeOverAProposal(hasTimers);
        var again = prepare(1, 1, batch(1));
        tell(again, commit(3, again));
        assertThat(self().executed).hasSize(1);
        tell(prepare(1, 2, batch(2)));

        cluster.tick(150);

        assertThat(suspicions(1).isEmpty()).as("%s", suspicions(1)).isEqualTo(!hasTimers);
    }

    private void takeOverAProposal(boolean hasTimers) {
        Keys keys = new Keys(ConfigAndKeys.of(Protocol.MINBFT, 5, 1, Limits.defaults()));
        cluster = new Cluster(rules, keys, List.of(2));
        self().handle(new Event.Started(Bytes.EMPTY, hasTimers));
        tell(prepare(0, 1, batch(1)));
        demand(1, 1, 3, 4);
        tell(viewChange(1, 1), viewChange(3, 1), newView(1, 0, 1, 2, 3));
        tell(begun(beginning(1, 0, batch(1)), 1, 3, 4));
    }

    @Test
    void aBackupInsistsOnAProposalThatItKnowsOnlyFromAVote() {
        cluster = new Cluster(rules, new Keys(ConfigAndKeys.of(Protocol.MINBFT, 3, 1, Limits.defaults())), List.of(2));
        self().handle(new Event.Started(Bytes.EMPTY, true));
        prepare(0, 1, batch(1)); // A gap in the primary's stream.
        tell(commit(1, prepare(0, 2, batch(2))));

        cluster.tick(20);

        assertThat(suspicions(0)).isNotEmpty();
    }
}
