package dev.quorate.core.smr.policy.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.smr.policy.link.InTransit.Topic;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

public class InTransitTest {
    private static final ReplicaId PEER = new ReplicaId(1);

    private long now;
    private final InTransit links = new InTransit(() -> now, 50);

    /** Ends an event, and returns the names of its probes. */
    private List<Long> probes() {
        List<Long> names = new ArrayList<>();
        links.probe((peer, name) -> names.add(name));
        return names;
    }

    private void roundTrip(long time) {
        long name = probes().get(0);
        now += time;
        links.onAnswer(PEER, name);
    }

    private boolean isLost(String situation) {
        return links.isLost(PEER, Topic.STABLE, situation);
    }

    @Test
    void aMessageIsLateUntilAProbeIsAnsweredAndSoIsItsRepetition() {
        assertThat(probes()).isEmpty();
        assertThat(isLost("a")).isFalse();
        now += 1_000;
        assertThat(isLost("a")).isFalse();
        roundTrip(1);
        assertThat(List.of(isLost("a"), isLost("a"))).containsExactly(true, false);
    }

    @Test
    void anAnswerSaysNothingOfAnotherSituationTopicOrPeer() {
        isLost("a");
        roundTrip(1);

        assertThat(links.isLost(PEER, Topic.CHECKPOINTS, "a")).isFalse();
        assertThat(links.isLost(new ReplicaId(2), Topic.STABLE, "a")).isFalse();
        assertThat(isLost("b")).isFalse();
    }

    @Test
    void onlyTheFirstCopyGoesOutAtOnce() {
        assertThat(links.maySend(PEER, Topic.STABLE, "a")).isTrue();
        assertThat(links.maySend(PEER, Topic.STABLE, "a")).isFalse();
        roundTrip(1);
        assertThat(links.maySend(PEER, Topic.STABLE, "a")).isTrue();
    }

    @Test
    void neitherAnEarlierProbeNorAnInventedOneCoversAMessage() {
        links.mark(PEER);
        assertThat(probes()).containsExactly(0L);
        long mark = links.mark(PEER);
        assertThat(probes()).as("one in a unit of time").isEmpty();
        links.onAnswer(PEER, 0);
        links.onAnswer(PEER, 1);
        assertThat(links.hasPassed(PEER, mark)).isFalse();

        now++;
        roundTrip(0);
        assertThat(links.hasPassed(PEER, mark)).isTrue();
    }

    @Test
    void aNewConnectionGetsOneProbeAtOnce() {
        for (; now <= 100; now++) {
            links.mark(PEER);
            probes();
        }
        links.mark(PEER);
        assertThat(probes()).as("a silent peer gets few").isEmpty();

        links.onConnected(PEER);
        assertThat(probes()).containsExactly(now++);
        links.mark(PEER);
        assertThat(probes()).isEmpty();
    }

    @Test
    void aReplayedAnswerMeasuresNothing() {
        links.mark(PEER);
        roundTrip(2);
        now += 20;
        links.onAnswer(PEER, 0);

        assertThat(links.roundTrip(PEER)).isEqualTo(2);
    }

    /** The situation keeps changing, as under a faulty primary that lets a backup crawl. */
    @ParameterizedTest
    @CsvSource({"1, 10", "8, 16", "40, 30"})
    void aSilentPeerIsOverdueAfterTwiceItsRoundTripWithinTheCallersBounds(long roundTrip, long patience) {
        links.mark(PEER);
        roundTrip(roundTrip);
        for (long waited = 0; waited <= patience; waited++, now++) {
            assertThat(links.isOverdue(PEER, Topic.OWN_PROGRESS, waited, 10, 30))
                    .isEqualTo(waited == patience);
            probes();
        }
    }

    @Test
    void unansweredProbesBecomeRarerButNeverStop() {
        List<Long> sent = new ArrayList<>();
        for (; now < 100; now++) {
            isLost("a");
            sent.addAll(probes());
        }

        assertThat(sent).startsWith(0L, 1L, 2L).filteredOn(time -> time >= 50).hasSize(10);
    }
}
