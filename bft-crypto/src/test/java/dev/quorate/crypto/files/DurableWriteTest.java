package dev.quorate.crypto.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisabledOnOs(OS.WINDOWS)
class DurableWriteTest {
    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource({"OWN_SECRET, rw-------", "FOLDER_SECRET, rw-------", "FOLDER_FILE, rw-rw----"})
    void onlyAFileThatIsNoSecretKeepsItsMode(DurableWrite kind, String mode) throws IOException {
        Path file = Files.writeString(dir.resolve("file"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw----"));

        kind.replace(file, "new");

        assertThat(file).hasContent("new");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo(mode);
        assertThat(dir.toFile().list()).containsExactly("file");
    }

    @ParameterizedTest
    @EnumSource
    void creatingOverwritesNothing(DurableWrite kind) throws IOException {
        Path file = Files.writeString(dir.resolve("file"), "old");

        assertThatThrownBy(() -> kind.create(file, new byte[1])).isInstanceOf(FileAlreadyExistsException.class);

        assertThat(file).hasContent("old");
    }

    @Test
    void aReplacementThatFailsLeavesNothingBehind() throws IOException {
        Files.createDirectories(dir.resolve("folder/inside"));

        assertThatThrownBy(() -> DurableWrite.FOLDER_FILE.replace(dir.resolve("folder"), "new"))
                .isInstanceOf(IOException.class);

        assertThat(dir.toFile().list()).containsExactly("folder");
    }

    @Test
    void aLinkStaysAndItsTargetIsReplaced() throws IOException {
        Path target =
                Files.writeString(Files.createDirectory(dir.resolve("shared")).resolve("file"), "old");
        Files.createSymbolicLink(dir.resolve("current"), Path.of("shared"));
        Path link = Files.createSymbolicLink(
                Files.createDirectory(dir.resolve("own")).resolve("link"), Path.of("../current/file"));

        DurableWrite.FOLDER_FILE.replace(link, "new");
        assertThat(target).hasContent("new");
        Files.delete(target);
        DurableWrite.FOLDER_FILE.replace(link, "newer");

        assertThat(target).hasContent("newer");
        assertThat(link).isSymbolicLink();
    }

    @Test
    void aLoopOfLinksIsRefused() throws IOException {
        Path link = Files.createSymbolicLink(dir.resolve("link"), Path.of("link"));

        assertThatThrownBy(() -> DurableWrite.FOLDER_FILE.replace(link, "new")).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "own/link", "between", "between/link", "shared"})
    void rootFollowsNoLinkThatAnotherUserCouldRedirect(String foreign) throws IOException {
        assumeTrue(Files.getAttribute(dir, "unix:uid").equals(0), "only root can give files away");
        Path target =
                Files.writeString(Files.createDirectory(dir.resolve("shared")).resolve("file"), "old");
        Path between = Files.createSymbolicLink(
                Files.createDirectory(dir.resolve("between")).resolve("link"), target);
        Path link = Files.createSymbolicLink(
                Files.createDirectory(dir.resolve("own")).resolve("link"), between);
        Files.setAttribute(dir.resolve(foreign), "unix:uid", 4242, LinkOption.NOFOLLOW_LINKS);

        assertThatThrownBy(() -> DurableWrite.FOLDER_FILE.replace(link, "new"))
                .hasMessageContaining(dir.resolve(foreign) + " belongs to another user");

        assertThat(link).isSymbolicLink().hasContent("old");
        assertThat(Files.getAttribute(target, "unix:uid")).isEqualTo(0);
    }

    /** Whoever may write there can give root's link the name of another file, such as one that holds a halt's reason. */
    @ParameterizedTest
    @CsvSource({"own, 775", "own, 757", "shared, 775"})
    void rootFollowsNoLinkThroughADirectoryThatOthersMayChange(String open, String mode) throws IOException {
        assumeTrue(Files.getAttribute(dir, "unix:uid").equals(0), "the rule is only for root");
        Path target =
                Files.writeString(Files.createDirectory(dir.resolve("shared")).resolve("file"), "old");
        Path link = Files.createSymbolicLink(
                Files.createDirectory(dir.resolve("own")).resolve("link"), target);
        Files.setAttribute(dir.resolve(open), "unix:mode", Integer.parseInt(mode, 8));

        assertThatThrownBy(() -> DurableWrite.FOLDER_FILE.replace(link, "new"))
                .hasMessageContaining(dir.resolve(open) + " belongs to another user, or others may write to it");
        assertThat(target).hasContent("old");

        Files.setAttribute(dir.resolve(open), "unix:mode", Integer.parseInt("1" + mode, 8));
        DurableWrite.FOLDER_FILE.replace(link, "new");
        assertThat(target).hasContent("new");
    }

    /** In a sticky directory, anybody could supply the missing one as a link before the write. */
    @Test
    void aLinkIntoAMissingDirectoryHasNoTarget() throws IOException {
        Path link = Files.createSymbolicLink(dir.resolve("link"), Path.of("missing/file"));

        assertThatThrownBy(() -> PrivateFiles.targetOf(link)).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void severalWritersReplaceAFolderFileWhole() {
        Path file = dir.resolve("file");

        IntStream.range(0, 40).parallel().forEach(writer -> {
            try {
                DurableWrite.FOLDER_FILE.replace(
                        file, String.valueOf(writer % 10).repeat(1_000));
                assertThat(Files.readString(file)).matches("(.)\\1{999}");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
