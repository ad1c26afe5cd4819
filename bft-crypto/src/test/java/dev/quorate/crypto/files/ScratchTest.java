package dev.quorate.crypto.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy of a folder holds no locks, so it is what a killed process would leave. */
class ScratchTest {
    @TempDir
    private Path live;

    @TempDir
    private Path killed;

    private void kill() throws IOException {
        try (Stream<Path> files = Files.walk(live)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, killed.resolve(live.relativize(file)));
            }
        }
    }

    private static Path fill(Path directory) throws IOException {
        return Files.writeString(Files.createDirectories(directory).resolve("data"), "x");
    }

    @Test
    void theNextScratchDeletesOnlyThoseOfDeadProcesses() throws IOException {
        try (Scratch monday = Scratch.in(live, "monday.", ".partial")) {
            Path data = fill(monday.path().resolve("store"));
            kill();
            Files.createDirectory(killed.resolve("tuesday.12345.partial"));

            Scratch.in(live, "tuesday.", ".partial").close();
            Scratch.in(killed, "tuesday.", ".partial").close();

            assertThat(data).exists();
            assertThat(killed).isEmptyDirectory();
        }
        assertThat(live).isEmptyDirectory();
    }

    @Test
    void whatTheUserOwnsStays() throws IOException {
        try (Scratch kept = Scratch.in(live, "run", "");
                Scratch renamed = Scratch.in(live, "run", "")) {
            fill(kept.path());
            kept.keep();
            fill(live.resolve("run123456"));
            Files.createDirectory(live.resolve("other123456"));
            kill();
            Files.move(killed.resolve(renamed.path().getFileName()), killed.resolve("run654321"));
            Files.createSymbolicLink(renamed.path().resolve("link"), killed);
        }
        Scratch.in(killed, "run", "").close();

        assertThat(Scratch.list(live)).hasSize(3);
        assertThat(Scratch.list(killed)).hasSize(4);
    }

    /** The name comes from a URI, because Java cannot encode it in the locale of a container or of cron. */
    @Test
    void aNeighbourMayHaveANameOutsideTheLocale() throws IOException {
        Path neighbour = Files.createDirectory(Path.of(URI.create(live.toUri() + "Stra%C3%9Fe-20260101")));

        Scratch.in(live, "run", "").close();

        assertThat(Scratch.list(live)).containsExactly(neighbour);
    }

    @Test
    void theNextReplacementDeletesOnlyTheFilesOfDeadWriters() throws IOException {
        String ending = "." + UUID.randomUUID() + ".partial";
        Files.createFile(live.resolve("file." + Integer.MAX_VALUE + ending));
        Path inUse =
                Files.createFile(live.resolve("file." + ProcessHandle.current().pid() + ending));

        DurableWrite.FOLDER_FILE.replace(live.resolve("file"), "x");

        assertThat(Scratch.list(live)).containsExactlyInAnyOrder(inUse, live.resolve("file"));
    }

    private void killAnAttempt() throws IOException {
        Files.createFile(live.resolve("old.key"));
        fill(live.resolve("mount/lost+found"));
        try (FolderAttempt attempt = new FolderAttempt(live)) {
            attempt.claim(Stream.of("old.key", "usig", "card").map(live::resolve));
            attempt.claimContents(Stream.of(live.resolve("mount")));
            fill(live.resolve("usig"));
            fill(live.resolve("mount"));
            Files.createFile(live.resolve("card.new"));
            new FolderAttempt(live).close();
            kill();
        }
    }

    @Test
    void theNextAttemptUndoesOnlyAnInterruptedOne() throws IOException {
        killAnAttempt();

        new FolderAttempt(live).close();
        new FolderAttempt(killed).close();

        assertThat(live.toFile().list()).containsExactlyInAnyOrder("old.key", "mount", "usig", "card.new");
        assertThat(killed.toFile().list()).containsExactlyInAnyOrder("old.key", "mount");
        assertThat(killed.resolve("mount").toFile().list()).containsExactly("lost+found");
    }

    /** A shell's asterisk skips the names that begin with a dot. */
    @Test
    void noClaimOutlivesTheEmptyingOfItsFolderInAShell() throws IOException {
        killAnAttempt();
        for (Path file : Scratch.list(killed)) {
            if (!file.getFileName().toString().startsWith(".")) {
                Scratch.deleteTree(file);
            }
        }
        Path movedHere = fill(killed.resolve("usig"));

        new FolderAttempt(killed).close();

        assertThat(movedHere).exists();
    }

    @Test
    void anAttemptIsNotUndoneOnceSomebodyHasUsedItsFolder() throws IOException {
        killAnAttempt();
        fill(killed.resolve("store"));

        new FolderAttempt(killed).close();

        assertThat(killed.toFile().list()).containsExactlyInAnyOrder("old.key", "mount", "usig", "card.new", "store");
    }
}
