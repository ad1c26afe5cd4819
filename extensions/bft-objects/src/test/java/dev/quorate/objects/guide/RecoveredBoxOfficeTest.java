package dev.quorate.objects.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Decision;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.Protocol;
import dev.quorate.core.Recovery;
import dev.quorate.core.Restore;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredSet;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.testing.StoreBackups;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The journal and timers in a recovery and in a restore. */
@Tag("long")
class RecoveredBoxOfficeTest {
    private static final Duration HOLD = Duration.ofMinutes(10);
    private static final int CALLS = 16;

    @TempDir
    private Path directory;

    /** The hold of "a" ends at once, because a backup must not have times in the future. */
    static final class Office implements Holds {
        private final StoredSet<String> held = new StoredSet<>();
        private final StoredTimers<String> expiries = new StoredTimers<>(held::remove);
        private final Agreed agreed;

        Office(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public boolean hold(String seat) {
            expiries.set(seat, agreed.time().plus(seat.equals("a") ? Duration.ZERO : HOLD));
            return held.add(seat);
        }

        @Override
        public void buy(String seat) {
            expiries.cancel(seat);
        }

        @Override
        public List<String> seatsOf(int client) {
            return held.elements(Span.all()).toList();
        }
    }

    private static ObjectService service() {
        return ObjectService.of(Holds.class, Office::new)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(1L << 30)
                        .readableBy(any -> true));
    }

    private TestClusterBuilder cluster(String folder) {
        return TestCluster.of(RecoveredBoxOfficeTest::service)
                .clientNames("ann")
                .folder(directory.resolve(folder));
    }

    private static Holds holds(TestCluster cluster) {
        return ObjectClient.of(Holds.class, cluster.client(0));
    }

    private static List<JournalEntry> awaitEntries(TestCluster cluster, int count) {
        cluster.await(
                count + " entries",
                () -> Journal.read(cluster.client(3), 0).join().end() >= count);
        return Journal.read(cluster.client(3), 0).join().entries();
    }

    /** Leaves a timer that has fired, one that was cancelled, and one that waits. */
    private static List<JournalEntry> useAndKill(TestCluster cluster) {
        holds(cluster).hold("a");
        awaitEntries(cluster, 2);
        holds(cluster).hold("b");
        holds(cluster).hold("c");
        holds(cluster).buy("b");
        List<JournalEntry> entries = awaitEntries(cluster, 5);
        cluster.awaitCaughtUp();
        cluster.killAll();
        return entries;
    }

    private List<Path> backUp(ClusterFolder folder) throws IOException {
        Path backup = directory.resolve("backup");
        StoreBackups.write(folder, List.of(0, 1, 2), backup);
        return List.of(backup);
    }

    private static String inWords(JournalEntry entry) {
        return entry.clientName().orElseThrow() + " " + entry.method() + " " + entry.outcome();
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aRefusedTimerStaysGoneAndARefusedCallCancelsNone(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster("old").protocol(protocol).open()) {
            List<JournalEntry> before = useAndKill(cluster);
            recover(cluster, List.of(before.get(1), before.get(4)));
            assertThat(holds(cluster).seatsOf(0)).containsExactly("a", "b", "c");
            cluster.advance(HOLD);

            assertThat(awaitEntries(cluster, 7))
                    .map(RecoveredBoxOfficeTest::inWords)
                    .containsExactly(
                            "ann Holds.hold RETURNED",
                            "ann Holds.expiries REFUSED",
                            "ann Holds.hold RETURNED",
                            "ann Holds.hold RETURNED",
                            "ann Holds.buy REFUSED",
                            "ann Holds.expiries RETURNED",
                            "ann Holds.expiries RETURNED");
            assertThat(holds(cluster).seatsOf(0)).containsExactly("a");
        }
    }

    /** The seed draws the calls, a backup that misses some of them, and the calls that the recovery refuses. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void aRecoveryRewritesOnlyTheOutcomesOfRefusedCalls(int seed) throws Exception {
        Random random = new Random(seed);
        try (TestCluster cluster = cluster("old")
                .protocol(seed % 2 == 0 ? Protocol.PBFT : Protocol.MINBFT)
                .open()) {
            List<JournalEntry> refused = new ArrayList<>();
            Set<String> waiting = new TreeSet<>();
            int crashAfter = random.nextInt(2 * CALLS);
            for (int call = 0; call < CALLS; call++) {
                String seat = "seat " + random.nextInt(5);
                boolean buys = random.nextInt(3) == 0;
                if (buys) {
                    holds(cluster).buy(seat);
                } else {
                    holds(cluster).hold(seat);
                }
                if (call == seed || random.nextInt(4) == 0) {
                    refused.add(awaitEntries(cluster, call + 1).get(call));
                } else if (buys) {
                    waiting.remove(seat);
                } else {
                    waiting.add(seat);
                }
                if (call == crashAfter) {
                    cluster.kill(1 + random.nextInt(2));
                }
            }
            List<JournalEntry> before = awaitEntries(cluster, CALLS);
            cluster.awaitCaughtUp();
            cluster.killAll();

            recover(cluster, refused);
            cluster.advance(HOLD);
            holds(cluster).buy("the last call, which follows all due timers");

            List<JournalEntry> after = awaitEntries(cluster, CALLS + 1);
            assertThat(after.subList(0, CALLS)).zipSatisfy(before, (now, then) -> {
                assertThat(now)
                        .extracting(JournalEntry::position, JournalEntry::time, JournalEntry::operation)
                        .containsExactly(then.position(), then.time(), then.operation());
                assertThat(inWords(now)).endsWith(refused.contains(then) ? "REFUSED" : "RETURNED");
            });
            assertThat(after.subList(CALLS, after.size() - 1))
                    .hasSameSizeAs(waiting)
                    .allMatch(JournalEntry::isTimer);
            assertThat(holds(cluster).seatsOf(0)).noneMatch(waiting::contains);
            assertThat(cluster.folder().historyDirectory())
                    .isDirectoryContaining("glob:**/epoch-1.decision")
                    .isDirectoryContaining("glob:**/epoch-1.handover");
        }
    }

    private void recover(TestCluster cluster, List<JournalEntry> refused) throws IOException {
        List<Decision.Refusal> refusals =
                refused.stream().map(RecoveredBoxOfficeTest::refusal).toList();
        ClusterFolder folder = cluster.folder();
        try (Recovery recovery = Recovery.of(folder, backUp(folder), service(), step -> {})) {
            Decision decision = recovery.propose(new Decision.Terms(refusals, NumberRanges.NONE, Optional.empty()));
            List<Identity> signers = List.of(Identity.load(folder.administratorKey(0)));
            recovery.carryOut(decision.with(decision.signed().signedBy(folder.config(), signers)));
        }
        cluster.startAll();
    }

    private static Decision.Refusal refusal(JournalEntry entry) {
        return new Decision.Refusal(
                entry.client(), entry.position().value(), entry.position().value());
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aRestoreKeepsTheEntriesAndFiresOnlyTheWaitingTimer(Protocol protocol) throws Exception {
        List<JournalEntry> before;
        ClusterFolder old = new ClusterFolder(directory.resolve("old"));
        try (TestCluster cluster = cluster("old")
                .protocol(protocol)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .open()) {
            before = useAndKill(cluster);
        }
        Restore.of(backUp(old), old, step -> {}).withKeysOf(old, directory.resolve("new"), service());

        try (TestCluster cluster = cluster("new").open()) {
            cluster.advance(HOLD);
            List<JournalEntry> after = awaitEntries(cluster, 6);
            assertThat(after).hasSize(6).containsSequence(before);
            assertThat(inWords(after.get(5))).isEqualTo("ann Holds.expiries RETURNED");
            assertThat(holds(cluster).seatsOf(0)).containsExactly("b");
        }
    }
}
