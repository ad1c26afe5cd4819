package dev.quorate.state.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StateEngine.Change;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.Scratch;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clean-up jobs take files from an open database, whose first record is in a table. */
class DeletedFilesTest {
    @TempDir
    private Path folder;

    enum Job {
        DELETE_LOGS("*.log", Files::delete),
        ROTATE_LOGS("*.log", file -> {
            Files.move(file, Path.of(file + ".1"));
            Files.createFile(file);
        }),
        TRUNCATE_LOGS("*.log", file -> Files.write(file, new byte[0])),
        REPLACE_LOGS("*.log", file -> {
            Path copy = Files.copy(file, Path.of(file + ".copy"));
            Files.move(copy, file, StandardCopyOption.REPLACE_EXISTING);
        }),
        DELETE_TABLES("*.sst", Files::delete),
        DELETE_MANIFEST("MANIFEST-*", Files::delete),
        DELETE_CURRENT("CURRENT", Files::delete),
        DELETE_FILES("*", Files::deleteIfExists), // RocksDB deletes its own trash meanwhile.
        DELETE_DIRECTORY("CURRENT", file -> Scratch.deleteTree(file.getParent().getParent()));

        private interface Action {
            void on(Path file) throws IOException;
        }

        private final String glob;

        @SuppressWarnings("ImmutableEnumChecker") // It has no state.
        private final Action action;

        Job(String glob, Action action) {
            this.glob = glob;
            this.action = action;
        }

        void run(Path current) throws IOException {
            List<Path> hit = new ArrayList<>();
            try (DirectoryStream<Path> files = Files.newDirectoryStream(current, glob)) {
                files.forEach(hit::add);
            }
            assertThat(hit).isNotEmpty();
            for (Path file : hit) {
                action.on(file);
            }
        }
    }

    /** What notices the loss. The process is killed after the first two. */
    enum Next {
        SYNCED_WRITE,
        INSPECTION,
        CLOSE
    }

    static Stream<Arguments> cases() {
        return Stream.of(Job.values()).flatMap(job -> Stream.of(Next.values()).map(next -> Arguments.of(job, next)));
    }

    @BeforeAll
    static void load() throws IOException {
        new RocksProvider().load();
    }

    private Path map() {
        return folder.resolve("store/map");
    }

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) number});
    }

    private static void put(StateEngine engine, int number) throws StoreException {
        engine.write(List.of(Change.put(key(number), key(number))), true);
    }

    private StateEngine openWithTable() throws StoreException {
        try (StateEngine first = RocksEngine.open(map())) {
            put(first, 0);
        }
        return RocksEngine.open(map());
    }

    private static void assertHas(Path map, int records) throws StoreException {
        try (StateEngine engine = RocksEngine.open(map)) {
            for (int number = 0; number < records; number++) {
                assertThat(engine.get(key(number))).contains(key(number));
            }
            assertThat(engine.get(Bytes.EMPTY)).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void noRecordIsLost(Job job, Next next) throws IOException {
        Path killed = folder.resolve("killed");
        try (StateEngine engine = openWithTable()) {
            put(engine, 1);
            job.run(map().resolve("current"));
            if (next != Next.CLOSE) {
                if (next == Next.INSPECTION) {
                    engine.inspect();
                }
                if (next == Next.SYNCED_WRITE) {
                    put(engine, 2);
                }
                Place.copy(map(), killed);
                assertHas(killed, next == Next.SYNCED_WRITE ? 3 : 2);
            }
        }
        assertHas(map(), 2);
    }

    @Test
    void aWalWithoutWritesIsReplacedToo() throws IOException {
        try (StateEngine engine = openWithTable()) {
            Job.DELETE_LOGS.run(map().resolve("current"));
            engine.inspect();
            assertThat(Directories.list(map().resolve("current"), Directories.WAL))
                    .hasSize(1);
        }
        assertHas(map(), 1);
    }

    @Test
    void anUntouchedDatabaseIsLeftAlone() throws IOException {
        try (StateEngine engine = openWithTable()) {
            List<Path> before = Directories.list(map().resolve("current"), Directories.WAL);
            engine.inspect();
            put(engine, 1);
            engine.inspect();
            assertThat(Directories.list(map().resolve("current"), Directories.WAL))
                    .isEqualTo(before);
        }
    }

    @Test
    void nothingIsSavedWhereTheWholeStoreIsGone() throws IOException {
        StateEngine engine = openWithTable();
        Files.move(map().getParent(), folder.resolve("moved"));

        assertThatThrownBy(engine::inspect).hasMessageContaining("deleted, moved or replaced");
        assertThatThrownBy(engine::close).hasMessageContaining("deleted, moved or replaced");
        assertThat(map().getParent()).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"MANIFEST-*", "*.sst"})
    void aRotatedManifestOrTableIsSaved(String glob) throws IOException {
        try (StateEngine engine = openWithTable()) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(map().resolve("current"), glob)) {
                Path file = files.iterator().next();
                Files.move(file, folder.resolve("rotated"));
                Files.createFile(file);
            }
            put(engine, 1);
            engine.inspect();
            Place.copy(map(), folder.resolve("killed"));
        }
        assertHas(folder.resolve("killed"), 2);
    }

    /** The files are those of a process that ended while replaceDatabase emptied the trash. */
    @Test
    void aCompleteCopySurvivesACrashDuringTheSwap() throws IOException {
        openWithTable().close();
        Files.move(map().resolve("current"), map().resolve("complete"));
        Files.createDirectory(map().resolve("trash"));

        assertHas(map(), 1);
    }

    /** The store's lock is gone with the rest, so a second replica can start in the directory. */
    @Test
    void nothingIsSavedIntoAStoreThatWasEmptiedAndIsUsedAgain() throws IOException {
        Path directory = folder.resolve("store");
        StoreOwner owner = new StoreOwner(Bytes.wrap(new byte[16]), new ReplicaId(0));
        ReplicaStore first = FileStore.in(directory).open(owner).store();
        first.openEngine().close();
        StateEngine outdated = first.openEngine();
        put(outdated, 1);
        for (Path file : PrivateFiles.list(directory)) {
            Scratch.deleteTree(file);
        }
        assertThatThrownBy(first::inspect).hasMessageContaining("a second process");
        Path other = folder.resolve("other"); // RocksDB opens a path only once in a process.
        try (ReplicaStore second = FileStore.in(other).open(owner).store();
                StateEngine engine = second.openEngine()) {
            put(engine, 2);
        }
        for (Path file : PrivateFiles.list(other)) {
            Files.move(file, directory.resolve(file.getFileName()));
        }

        assertThatThrownBy(outdated::close).hasMessageContaining("deleted, moved or replaced");
        first.close();

        try (ReplicaStore third = FileStore.in(directory).open(owner).store();
                StateEngine engine = third.openEngine()) {
            assertThat(engine.get(key(1))).as("the deleted store's record").isEmpty();
        }
    }
}
