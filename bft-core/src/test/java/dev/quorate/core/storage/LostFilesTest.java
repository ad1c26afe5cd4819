package dev.quorate.core.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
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
    @ValueSource(strings = {"*", "log-*", "lock", "mark", "identity"})
    void anIdleStoreNoticesADeletedFile(String glob) throws IOException {
        try (ReplicaStore store = open()) {
            assertThat(store.inspect().orElseThrow().usedBytes()).isPositive();

            delete(glob);

            assertThatThrownBy(store::inspect).hasMessageContaining("deleted or unmounted");
            assertThatThrownBy(() -> store.append(GROUP)).hasMessageContaining("deleted or unmounted");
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
}
