package dev.quorate.crypto.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFilesTest {
    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void nameTheFile() {
        file = directory.resolve("a");
    }

    /** A link to itself stands for a file that the disk cannot read: {@code Files.exists} says that there is none. */
    @Test
    void whatCannotBeLookedAtIsNotTakenForMissing() throws Exception {
        assertThat(PrivateFiles.exists(file)).isFalse();
        Files.createSymbolicLink(file, file);

        assertThat(Files.exists(file)).isFalse();
        assertThatThrownBy(() -> PrivateFiles.exists(file)).isInstanceOf(FileSystemException.class);
    }

    @Test
    void aFileIsReplacedAsAWhole() throws Exception {
        PrivateFiles.replace(file, new byte[] {1, 2, 3});
        PrivateFiles.replace(file, new byte[] {4});

        assertThat(file).hasBinaryContent(new byte[] {4});
        assertThat(directory).isDirectoryNotContaining("glob:**.new");
    }

    @Test
    void directoriesAreForTheirOwnerOnly() throws Exception {
        assumeTrue(PrivateFiles.hasPermissions(directory), "no POSIX permissions here");
        Path deep = directory.resolve("b/c/d");
        PrivateFiles.createDirectory(deep);
        PrivateFiles.createDirectory(deep);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(deep)))
                .isEqualTo("rwx------");
    }

    /** Like some network file systems, that of {@code /proc} answers "Invalid argument". */
    @Test
    void aFileSystemThatCannotSyncDirectoriesIsCalledUnfit() {
        Path unfit = Path.of("/proc");
        assumeTrue(Files.isDirectory(unfit), "not Linux");

        assertThatThrownBy(() -> PrivateFiles.syncDirectory(unfit))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("/proc", "unsuitable", "ext4");
    }

    @Test
    void errorsAreExplained() {
        assertThat(PrivateFiles.explain(new AccessDeniedException("/x/lock")))
                .contains("/x/lock", "denied", System.getProperty("user.name"), "owner");
        assertThat(PrivateFiles.explain(new NoSuchFileException("/x/lock")))
                .isEqualTo("/x/lock: no such file or directory");
        assertThat(PrivateFiles.explain(new FileSystemException("/x/lock", null, "No space left on device")))
                .isEqualTo("/x/lock: No space left on device");
        assertThat(PrivateFiles.explain(new IOException("Input/output error"))).isEqualTo("Input/output error");
        assertThat(PrivateFiles.explain(new java.io.EOFException())).isEqualTo("java.io.EOFException");
    }
}
