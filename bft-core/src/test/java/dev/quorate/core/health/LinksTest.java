package dev.quorate.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LinksTest {
    private static final int N = 6;

    /** Six are the peers in a PBFT cluster that tolerates two faults. */
    @Test
    void ofSixReplicasTheGroupIsTheLargestWhateverLinksAreMissing() {
        List<ReplicaId> all = IntStream.range(0, N).mapToObj(ReplicaId::new).toList();
        for (int cut = 0; cut < 1 << (N * (N - 1) / 2); cut += 7) {
            int missing = cut;
            Links links = new Links(
                    (one, other) -> one.value() > other.value() || (missing & bit(one.value(), other.value())) == 0);
            assertThat(links.largestGroup(all)).isEqualTo(largest(missing));
        }
    }

    private static int bit(int low, int high) {
        return 1 << (high * (high - 1) / 2 + low);
    }

    private static int largest(int missing) {
        return IntStream.range(0, 1 << N)
                .filter(group -> (linksOf(group) & missing) == 0)
                .map(Integer::bitCount)
                .max()
                .orElseThrow();
    }

    private static int linksOf(int group) {
        int links = 0;
        for (int high = 0; high < N; high++) {
            for (int low = 0; low < high; low++) {
                links |= ((group >> low) & (group >> high) & 1) * bit(low, high);
            }
        }
        return links;
    }

    @Test
    void aWellLinkedLiarDoesNotHideTheCorrectReplicas() {
        Links links = new Links(
                (one, other) -> one.value() == 11 ? other.value() > 1 : one.value() < 11 || other.value() >= 11);
        assertThat(links.largestGroup(
                        IntStream.range(0, 15).mapToObj(ReplicaId::new).toList()))
                .isEqualTo(11);
    }
}
