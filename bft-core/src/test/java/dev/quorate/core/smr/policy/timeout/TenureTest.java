package dev.quorate.core.smr.policy.timeout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Carryover;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A short tenure has thirty status intervals, and a long one two hundred. */
class TenureTest {
    private static final ReplicaId HOLDER = new ReplicaId(1);
    private static final ReplicaId FIRST_PRIMARY = new ReplicaId(3);

    private Tenure tenure = of(4);

    private static Tenure of(int n) {
        QuorumSystem quorums = QuorumSystem.of(Protocol.PBFT, n);
        return new Tenure(new ViewTimeout(Limits.defaults(), new Backlog(quorums)), quorums, FIRST_PRIMARY);
    }

    private void pass(long ticks, boolean isInGracePeriod) {
        LongStream.range(0, ticks).forEach(tick -> tenure.onTick(isInGracePeriod));
    }

    /** For how many more status intervals each primary stays in office while a client keeps complaining. */
    private List<Integer> lengths(int primaries) {
        List<Integer> lengths = new ArrayList<>();
        while (lengths.size() < primaries) {
            int ticks = 0;
            for (; ticks < 9_999 && !tenure.onComplaint(); ticks++) {
                tenure.onTick(false);
            }
            lengths.add(ticks);
            tenure.onPrimary(tenure.next());
        }
        return lengths;
    }

    @ParameterizedTest
    @CsvSource({"4, 200", "7, 30"})
    void theFirstFPrimariesGetAShortTenureAndAllOthersALongOne(int n, int second) {
        tenure = of(n);

        assertThat(lengths(8)).containsExactly(30, second, 200, 200, 200, 200, 200, 200);
    }

    @ParameterizedTest
    @CsvSource({"4, 600, 200", "7, 999, 200", "7, 1000, 30"})
    void aPrimaryThatHasLastedNMinusFLongTenuresCountsAsTheFirst(int n, int lasted, int next) {
        tenure = of(n);
        lengths(3);
        pass(lasted, false);

        assertThat(lengths(3)).containsExactly(0, next, 200);
    }

    @Test
    void aFormerHolderThatOtherReplicasBringBackGetsNoFreshTenure() {
        tenure.inherit(new Carryover.Tenure(HOLDER, 1, 10, 10, true), HOLDER);

        tenure.onUnexpectedPrimary(new ReplicaId(0));

        assertThat(tenure.onComplaint()).isTrue();
        assertThat(tenure.next()).isEqualTo(HOLDER);
    }

    @ParameterizedTest
    @CsvSource({"100, 100", "170, 30", "200, 30"})
    void aGracePeriodSuspendsOnlyTheShortPartOfALongTenure(int graceTicks, int left) {
        lengths(1);
        pass(graceTicks, true);

        assertThat(lengths(1)).containsExactly(left);
    }

    @ParameterizedTest
    @CsvSource({"1, 19", "2, 189"})
    void aRenewalKeepsTheCountOfPrimariesAndTheAgeOfTheTenure(int predecessors, int left) {
        tenure = of(7);
        lengths(predecessors);
        pass(10, false);
        Carryover.Tenure running = tenure.carryover();

        tenure = of(7);
        tenure.inherit(running, FIRST_PRIMARY);

        assertThat(lengths(3)).as("the epoch's first primary has none").containsExactly(0, left, 200);
    }

    private boolean endsInGracePeriod(ReplicaId primary) {
        tenure.onPrimary(primary);
        pass(200, true);
        return tenure.onComplaint();
    }

    @Test
    void aGracePeriodStopsANewTenureButNotOneThatARenewalHasInterrupted() {
        tenure.inherit(new Carryover.Tenure(HOLDER, 0, 0, 0, true), FIRST_PRIMARY);

        assertThat(endsInGracePeriod(HOLDER)).isTrue();
        assertThat(endsInGracePeriod(new ReplicaId(2))).isFalse();
    }
}
