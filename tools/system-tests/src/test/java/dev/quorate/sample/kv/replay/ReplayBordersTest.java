package dev.quorate.sample.kv.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.Guarded;
import dev.quorate.objects.JournalReplay;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredOrder;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.evolution.Migrating;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.testing.OldLevels;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unusual histories replay to the cluster's state, or to an error. */
@Tag("long")
class ReplayBordersTest {
    enum Tone {
        SOFT,
        LOUD
    }

    record Alarm(String name, Tone tone) {}

    record Note(Set<String> words, String author) {
        Note(Set<String> words) {
            this(words, "nobody");
        }
    }

    interface Diary {
        List<byte[]> write(Note note) throws IOException;

        long remind(Alarm alarm);

        void noteQuota();

        @ReadOnly
        List<String> lines();
    }

    /** The types of a client from another release. */
    interface Other {
        record Note(Set<String> words) {}

        interface Diary {
            List<byte[]> write(Other.Note note) throws IOException;

            @ReadOnly
            void noteQuota();
        }
    }

    static final class Pages implements Diary, Guarded, Migrating {
        private final List<String> lines = new ArrayList<>();

        @StoredOrder
        private final StoredTimers<Alarm> alarms = new StoredTimers<>(this::ring);

        private final Agreed agreed;

        Pages(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public boolean admits(ClientId client, String method) {
            return client.value() == 0;
        }

        @Override
        public List<byte[]> write(Note note) throws IOException {
            lines.add(note + " " + agreed.prediction(Long.class).orElseThrow());
            if (note.words().isEmpty()) {
                throw new IOException("empty");
            }
            return List.of(new byte[lines.size()]);
        }

        @Override
        public long remind(Alarm alarm) {
            alarms.set(alarm, agreed.time());
            return agreed.position().value();
        }

        private void ring(Alarm alarm) {
            if (alarm.name().equals("after a note") && lines.isEmpty()) {
                throw new IllegalStateException("too early");
            }
            lines.add(alarm + " " + agreed.client() + agreed.clientName()
                    + agreed.random().nextInt());
        }

        @Override
        public void noteQuota() {
            lines.add("quota " + agreed.limits().get(Limit.QUOTA_MIB));
        }

        @Override
        public List<String> lines() {
            return lines;
        }

        @Override
        public void migrateToVersion(int version) {
            lines.add("migrated");
            alarms.set(new Alarm("migration", Tone.SOFT), Instant.EPOCH);
        }
    }

    @TempDir
    private Path directory;

    private TestCluster cluster;
    private Production production;
    private Diary diary;
    private Path backup;

    private static ReplicatedService service() {
        return new ForwardingService(ObjectService.of(Diary.class, Pages::new)
                .serviceVersions(0, 1)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> true))
                .predicting(Long.class, System::nanoTime, any -> true)) {};
    }

    @BeforeEach
    void start() throws Exception {
        cluster = builder().open();
        connect();
        backup = production.backUp(directory.resolve("backup"));
    }

    private static TestClusterBuilder builder() {
        return TestCluster.of(ReplayBordersTest::service)
                .replicas(1)
                .clientNames("owner", "stranger")
                .versions(Versions.newest(0));
    }

    private void connect() {
        production = new Production(cluster.folder(), cluster.client(0));
        diary = ObjectClient.of(Diary.class, cluster.client(0));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Path export() {
        return production.export(directory.resolve("export"));
    }

    private void assertReplaysFrom(Path... backups) throws IOException {
        Path export = export();
        for (Path from : backups) {
            try (LocalClient client = LocalClient.open(from, service());
                    JournalReplay replay = client.replay(export)) {
                replay.runToEnd();
                assertThat(ObjectClient.of(Diary.class, client).lines())
                        .as("%s", from)
                        .isEqualTo(diary.lines());
            }
        }
    }

    @Test
    void aTimerThatFailsAtLevel8StaysSetInAReplayFromLevel7() throws Exception {
        cluster.close();
        cluster = OldLevels.open(builder(), 7);
        cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 3)); // So that the store has a state.
        cluster.killAll();
        Path old = directory.resolve("of-level-7");
        Production.run("backup", cluster.folder().path(), old, "--stores");
        cluster.startAll();
        OldLevels.raiseIfAwaited(cluster);
        connect();
        long set = diary.remind(new Alarm("after a note", Tone.LOUD));
        cluster.await("a retry", () -> cluster.replica(0).status().executed().value() > set + 1);
        diary.write(new Note(Set.of("note")));
        Patience.eventually().until(() -> diary.lines().size() == 2);

        assertReplaysFrom(old);
    }

    @Test
    void predictionsConversionsRefusalsAndAMigrationsTimerAreReplayed() throws Exception {
        Set<String> words = new LinkedHashSet<>(List.of("zebra", "a", "mule"));
        diary.write(new Note(words, "ann"));
        ObjectClient.of(Other.Diary.class, cluster.client(0)).write(new Other.Note(words));
        assertThatThrownBy(() -> diary.write(new Note(Set.of(), "ann"))).hasMessage("empty");
        assertThatThrownBy(() -> diary.write(null)).isInstanceOf(InvocationException.class);
        assertThatThrownBy(ObjectClient.of(Diary.class, cluster.client(1))::noteQuota)
                .isInstanceOf(InvocationException.class);
        assertThatThrownBy(cluster.client(1).invoke(new byte[2000])::join)
                .hasCauseInstanceOf(InvocationException.class);
        Production.run("upgrade", "service", cluster.folder().path(), 1);
        Path migrated = production.backUp(directory.resolve("migrated"));
        diary.remind(new Alarm("tea", Tone.LOUD));
        Patience.eventually().until(() -> diary.lines().size() == 5);

        assertReplaysFrom(backup, migrated);
    }

    @Test
    void callsAndTimersThatARecoveryRefusedAreSkipped() throws Exception {
        long last = diary.remind(new Alarm("tea", Tone.LOUD));
        Patience.eventually().until(() -> diary.lines().size() == 1);
        long undone = diary.remind(new Alarm("undone", Tone.SOFT));
        Path stores = killAndBackUp("stores");
        assertThat(OperatorCommand.execute(
                        "diary",
                        ReplayBordersTest::service,
                        "recover",
                        cluster.folder().path().toString(),
                        stores.toString(),
                        "--refuse",
                        "0@" + (last + 1),
                        "--refuse",
                        "0@" + undone,
                        "--accept-changes",
                        "1-9999"))
                .isZero();
        cluster.startAll();
        diary.write(new Note(Set.of("kept"), "ann"));
        Path recovered = killAndBackUp("recovered");
        cluster.startAll();
        diary.write(new Note(Set.of("later"), "ann"));

        assertThat(diary.lines()).hasSize(2);
        assertReplaysFrom(backup, recovered);
        assertThatThrownBy(() -> assertReplaysFrom(stores)).hasMessageContaining("same side of a recovery");
    }

    private Path killAndBackUp(String name) {
        cluster.awaitCaughtUp();
        cluster.killAll();
        Production.run("backup", cluster.folder().path(), directory.resolve(name), "--stores");
        return directory.resolve(name);
    }

    @Test
    void limitsThatMayHaveChangedMustBeStated() throws IOException {
        diary.noteQuota();
        assertReplaysFrom(backup);
        cluster.change(change -> change.limit(Limit.QUOTA_MIB, 7));
        diary.noteQuota();

        assertThatThrownBy(() -> assertReplaysFrom(backup)).hasMessageContaining("setLimit");
        try (LocalClient client = LocalClient.open(backup, service());
                JournalReplay replay = client.replay(export())) {
            for (int quota : List.of(0, 7)) {
                client.setLimit(Limit.QUOTA_MIB, quota);
                replay.step();
            }
            assertThat(ObjectClient.of(Diary.class, client).lines()).isEqualTo(diary.lines());
        }
    }

    @Test
    void aWriteThatIsSentAsAReadEndsTheReplay() throws IOException {
        diary.noteQuota();
        try (LocalClient client = LocalClient.open(backup, service());
                JournalReplay replay = client.replay(export())) {
            ObjectClient.of(Other.Diary.class, client).noteQuota();

            assertThatThrownBy(replay::step).hasMessageContaining("the test has changed the state");
        }
    }

    @Test
    void aClosedBackupCannotBeUsed() throws IOException {
        diary.noteQuota();
        LocalClient client = LocalClient.open(backup, service());
        try (JournalReplay replay = client.replay(export())) {
            client.close();

            assertThatThrownBy(replay::step).hasMessageContaining("is closed");
            assertThatThrownBy(ObjectClient.of(Diary.class, client.as(0))::lines)
                    .hasMessageContaining("is closed");
        }
    }
}
