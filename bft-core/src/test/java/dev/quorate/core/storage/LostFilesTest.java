package dev.quorate.core.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes to an open file succeed after it was deleted, so a store has to look. */
class LostFilesTest {
    private static final StoreOwner OWNER =
            new StoreOwner(ConfigAndKeys.pbft(4).config().clusterId(), new ReplicaId(0));
    private static final List<LogEntry> GROUP = List.of(new LogEntry.Cell("cell", Bytes.EMPTY));

    @TempDir
    Path folder;

    private ReplicaStore open() throws StoreException {
        return FileStore.in(folder.resolve("store")).open(OWNER).store();
    }

    private void delete(String glob) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.resolve("store"), glob)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "lock"})
    void anIdleStoreFailsWithoutAFileThatItCannotSave(String glob) throws IOException {
        try (ReplicaStore store = open()) {
            assertThat(store.inspect().orElseThrow().usedBytes()).isPositive();

            delete(glob);

            assertThatThrownBy(store::inspect).hasMessageContaining("deleted or unmounted");
            assertThatThrownBy(() -> store.append(GROUP)).hasMessageContaining("deleted or unmounted");
        }
    }

    private static List<LogEntry> record(int number) {
        return List.of(new LogEntry.Logged(new SequenceNumber(number), Bytes.wrap(new byte[] {(byte) number})));
    }

    private OpenedStore openWithJournal(Path directory) throws StoreException {
        return FileStore.on(new DirectoryDisk(directory), new FileStoreSettings(Durability.SYNC, 64 << 10))
                .open(OWNER);
    }

    /** The log has two segments. Unless the store is closed at once, its process is killed after an inspection and a write. */
    @ParameterizedTest
    @CsvSource({
        "log-*, false, false",
        "log-*, false, true",
        "log-*, true, false",
        "mark, false, false",
        "mark, true, true",
        "map-journal, false, false",
        "map-journal, true, false",
        "map-journal, false, true"
    })
    void anOpenFileThatIsDeletedOrRotatedIsSaved(String glob, boolean isRotated, boolean closesAtOnce)
            throws IOException {
        Path directory = folder.resolve("store");
        Path restarted = closesAtOnce ? directory : Files.createDirectory(folder.resolve("killed"));
        Bytes key = Bytes.wrap(new byte[] {7});
        try (ReplicaStore first = openWithJournal(directory).store()) {
            first.append(record(1));
        }
        try (ReplicaStore store = openWithJournal(directory).store();
                StateEngine engine = store.openEngine()) {
            store.append(record(2));
            engine.write(List.of(StateEngine.Change.put(key, key)), true);
            List<Path> before = PrivateFiles.list(directory);
            delete(glob);
            for (Path file : before) {
                if (isRotated && Files.notExists(file)) {
                    Files.createFile(file);
                }
            }
            if (!closesAtOnce) {
                store.inspect();
                engine.inspect();
                store.append(record(3));
                for (Path file : PrivateFiles.list(directory)) {
                    Files.copy(file, restarted.resolve(file.getFileName()));
                }
            }
        }

        OpenedStore opened = openWithJournal(restarted);
        try (ReplicaStore store = opened.store();
                StateEngine engine = store.openEngine()) {
            assertThat(opened.recovered().condition()).isEqualTo(Condition.INTACT);
            assertThat(opened.recovered().records()).hasSize(closesAtOnce ? 2 : 3);
            assertThat(engine.get(key)).contains(key);
        }
    }

    private static Snapshot snapshot(int at) {
        return new Snapshot(
                new SequenceNumber(at), Bytes.EMPTY, Bytes.EMPTY, List.of(Snapshot.Chunk.of(Bytes.fromHex("07"))));
    }

    /** The store holds none of these open. It has only read the chunk since its start. */
    @ParameterizedTest
    @CsvSource({
        "chunk-*, inspect",
        "chunk-*, checkpoint",
        "chunk-*, close",
        "snapshot-*, inspect",
        "identity, inspect",
        "'{identity,chunk-*,snapshot-*}', close",
        "'{lock,identity,mark,chunk-*,snapshot-*}', failure"
    })
    void aFileThatARestartNeedsIsWrittenAgain(String glob, String occasion) throws IOException {
        try (ReplicaStore first = open()) {
            first.keep(snapshot(1));
        }
        OpenedStore second = FileStore.in(folder.resolve("store")).open(OWNER);
        List<Path> before = PrivateFiles.list(folder.resolve("store"));
        try (ReplicaStore store = second.store()) {
            assertThat(second.recovered().snapshots().getFirst().chunk(0)).isPresent();
            delete(glob);
            assertThat(PrivateFiles.list(folder.resolve("store"))).hasSizeLessThan(before.size());

            switch (occasion) {
                case "inspect" -> store.inspect();
                case "checkpoint" -> store.keep(snapshot(2));
                case "failure" -> assertThatThrownBy(store::inspect).hasMessageContaining("deleted or unmounted");
                default -> {}
            }

            assertThat(PrivateFiles.list(folder.resolve("store")).containsAll(before))
                    .isEqualTo(occasion.equals("inspect") || occasion.equals("checkpoint"));
        }

        OpenedStore third = FileStore.in(folder.resolve("store")).open(OWNER);
        third.store().close();
        assertThat(third.recovered().condition()).isEqualTo(Condition.INTACT);
        assertThat(third.recovered().snapshots().getFirst().chunk(0)).contains(Bytes.fromHex("07"));
    }

    @Test
    void aStartDeletesTheCopiesThatACrashHasCutShort() throws IOException {
        open().close();
        Path copy = Files.createFile(folder.resolve("store/mark.next"));
        open().close();
        assertThat(copy).doesNotExist();
    }

    @Test
    void aSyncSavesTheSegmentOrJournalThatItIsFor() throws IOException {
        try (ReplicaStore store = openWithJournal(folder.resolve("store")).store();
                StateEngine engine = store.openEngine()) {
            List<Path> before = PrivateFiles.list(folder.resolve("store"));
            delete("{log-*,map-journal}");

            store.append(record(1));
            engine.write(List.of(), true);

            assertThat(PrivateFiles.list(folder.resolve("store"))).isEqualTo(before);
        }
    }

    @Test
    void noAppendSucceedsInADeletedStoreAndItsFolderStaysAway() throws IOException {
        try (ReplicaStore store = open()) {
            delete("*");
            Files.delete(folder.resolve("store"));

            assertThatThrownBy(() -> store.append(GROUP)).hasMessageContaining("deleted or unmounted");
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aCopyInItsPlaceIsNotTheStore() throws IOException {
        try (ReplicaStore store = open()) {
            Path moved = Files.move(folder.resolve("store"), folder.resolve("moved"));
            Path copy = Files.createDirectory(folder.resolve("store"));
            try (DirectoryStream<Path> files = Files.newDirectoryStream(moved)) {
                for (Path file : files) {
                    Files.createFile(copy.resolve(file.getFileName()));
                }
            }

            assertThatThrownBy(() -> store.append(GROUP)).hasMessageContaining("deleted or unmounted");
        }
    }

    /** As logrotate's copytruncate does. */
    @ParameterizedTest
    @ValueSource(strings = {"log-*", "map-journal"})
    void aFileThatIsTruncatedInPlaceDoesNotPassForDurable(String glob) throws IOException {
        Path directory = folder.resolve("store");
        Bytes key = Bytes.wrap(new byte[] {7});
        try (ReplicaStore store = openWithJournal(directory).store();
                StateEngine engine = store.openEngine()) {
            store.append(record(1));
            engine.write(List.of(StateEngine.Change.put(key, key)), true);
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
                for (Path file : files) {
                    Files.write(file, new byte[0]);
                }
            }

            assertThatThrownBy(() -> {
                        store.append(record(2));
                        engine.write(List.of(StateEngine.Change.delete(key)), true);
                    })
                    .hasMessageContaining("emptied while it was open");
        }
    }
}
