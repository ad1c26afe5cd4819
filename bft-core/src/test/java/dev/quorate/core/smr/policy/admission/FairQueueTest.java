package dev.quorate.core.smr.policy.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairQueueTest {
    @Test
    void aClientThatHasHadATurnDoesNotStarveBehindNewcomers() {
        FairQueue<Integer> queue = new FairQueue<>();
        queue.add(new ClientId(0), 0, 100);
        List<Integer> served = new ArrayList<>();
        for (int newcomer = 1; newcomer <= 6; newcomer++) {
            queue.add(new ClientId(newcomer), newcomer, 100);
            int next = queue.first((client, bytes) -> false);
            queue.take(new ClientId(next), next, 100);
            queue.add(new ClientId(0), 0, 100);
            served.add(next);
        }

        assertThat(served).containsExactly(0, 1, 2, 3, 0, 4);
    }
}
