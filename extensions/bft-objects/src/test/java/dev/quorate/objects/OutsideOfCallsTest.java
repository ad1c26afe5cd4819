package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Plain fields do not depend on what only some replicas execute, or on what a restore lacks. */
class OutsideOfCallsTest {
    interface Inboxes {
        int send(String user);

        @ReadOnly
        int unread(String user);
    }

    private static final class CreatingOnRead implements Inboxes {
        private final Map<String, List<String>> inboxes = new TreeMap<>();

        private List<String> inbox(String user) {
            return inboxes.computeIfAbsent(user, any -> new ArrayList<>());
        }

        @Override
        public int send(String user) {
            inbox(user).add("hello");
            return inboxes.size();
        }

        @Override
        public int unread(String user) {
            return inbox(user).size() / user.length();
        }
    }

    @Test
    void whatAFastReadChangesReachesNoOrderedCall() {
        Inboxes inboxes =
                new TwoReplicas(() -> ObjectService.of(Inboxes.class, CreatingOnRead::new)).proxy(Inboxes.class);
        assertThat(inboxes.unread("ann")).isZero();
        assertThat(inboxes.send("bob")).isEqualTo(1);
        assertThatThrownBy(() -> inboxes.unread("")).hasMessageContaining("SERVICE_FAILED");
        assertThat(inboxes.send("bob")).isEqualTo(1);
    }

    private static final class RecentlyUsed implements Inboxes {
        private final Map<String, Integer> counts = new LinkedHashMap<>(16, 0.75f, true);

        @Override
        public int send(String user) {
            counts.merge(user, 1, Integer::sum);
            return List.copyOf(counts.keySet()).indexOf("ann");
        }

        @Override
        public int unread(String user) {
            return counts.getOrDefault(user, 0);
        }
    }

    @Test
    void aFastReadDoesNotCountAsAnAccess() {
        Inboxes inboxes =
                new TwoReplicas(() -> ObjectService.of(Inboxes.class, RecentlyUsed::new)).proxy(Inboxes.class);
        inboxes.send("ann");
        inboxes.send("bob");
        assertThat(inboxes.unread("ann")).isEqualTo(1);
        assertThat(inboxes.send("eve")).isZero();
    }

    interface Jobs {
        /** Returns the most urgent one. */
        String add(String job, int rank);
    }

    private static final class RankedByStoredMap implements Jobs {
        private final StoredMap<String, Integer> ranks = new StoredMap<>();
        private final Queue<String> jobs = new PriorityQueue<>(Comparator.comparing(job -> ranks.getOrDefault(job, 0)));

        @Override
        public String add(String job, int rank) {
            ranks.put(job, rank);
            jobs.add(job);
            return jobs.peek();
        }
    }

    private static final class RankedByClient implements Jobs {
        private final Queue<String> jobs;

        private RankedByClient(Agreed agreed) {
            jobs = new PriorityQueue<>(
                    Comparator.comparing(job -> job.equals(agreed.client().toString())));
        }

        @Override
        public String add(String job, int rank) {
            jobs.add(job);
            return jobs.peek();
        }
    }

    @Test
    void aComparatorCannotUseStoredCollections() {
        requireSecondJobRefused(new TwoReplicas(() -> ObjectService.of(Jobs.class, RankedByStoredMap::new)));
    }

    @Test
    void aComparatorCannotUseAgreedValues() {
        requireSecondJobRefused(new TwoReplicas(() -> ObjectService.of(Jobs.class, RankedByClient::new)));
    }

    private static void requireSecondJobRefused(TwoReplicas replicas) {
        Jobs jobs = replicas.proxy(Jobs.class);
        jobs.add("wash", 2);
        assertThatThrownBy(() -> jobs.add("cook", 1))
                .hasMessageContaining(".jobs: ")
                .hasMessageContaining("only plain fields");
    }

    private static final class RankedByLockedMap implements Jobs {
        private final Map<String, Integer> ranks = Collections.synchronizedSortedMap(new TreeMap<>());
        private final Queue<String> jobs = new PriorityQueue<>(Comparator.comparing(ranks::get));

        @Override
        public String add(String job, int rank) {
            ranks.put(job, rank);
            jobs.add(job);
            return jobs.peek();
        }
    }

    @Test
    void aQueueIsRestoredAfterTheMapThatItsComparatorReads() {
        Jobs jobs = new TwoReplicas(() -> ObjectService.of(Jobs.class, RankedByLockedMap::new)).proxy(Jobs.class);
        jobs.add("wash", 2);
        jobs.add("cook", 1);
        assertThat(jobs.add("rest", 3)).isEqualTo("cook");
    }
}
