package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    private static Inboxes inboxes(Supplier<Inboxes> object, int level) {
        CallRules rules = new CallRules(level, CallRules.newest().limits());
        return new TwoReplicas(() -> ObjectService.of(Inboxes.class, object), rules).proxy(Inboxes.class);
    }

    /** Level 7 undoes the change in silence. */
    private static void assertChangingRead(Inboxes inboxes, int level, int unread) {
        if (level == 7) {
            assertThat(inboxes.unread("ann")).isEqualTo(unread);
        } else {
            assertThatThrownBy(() -> inboxes.unread("ann")).hasMessageContaining("is @ReadOnly, but changes");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8})
    void whatAFastReadChangesReachesNoOrderedCall(int level) {
        Inboxes inboxes = inboxes(CreatingOnRead::new, level);
        assertChangingRead(inboxes, level, 0);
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
    void atLevel7WhatAnOrderedReadChangesIsUndone() {
        ObjectService service = ObjectService.of(Inboxes.class, CreatingOnRead::new);
        CallRules rules = new CallRules(7, CallRules.newest().limits());
        Inboxes inboxes = ObjectClient.of(Inboxes.class, LocalClient.of(service, rules));
        assertThat(inboxes.unread("ann")).isZero();
        assertThat(inboxes.send("bob")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8})
    void aFastReadDoesNotCountAsAnAccess(int level) {
        Inboxes inboxes = inboxes(RecentlyUsed::new, level);
        inboxes.send("ann");
        inboxes.send("bob");
        assertChangingRead(inboxes, level, 1);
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
