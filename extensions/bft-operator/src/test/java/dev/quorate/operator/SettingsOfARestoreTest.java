package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.junit.ports.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore neither loses a setting nor makes a private file one. */
class SettingsOfARestoreTest {
    @TempDir
    private Path temporary;

    private Path dir;
    private Path restored;
    private Path backup;

    @BeforeEach
    void startWithOneSetting() throws IOException {
        dir = temporary.resolve("old");
        restored = temporary.resolve("new");
        backup = temporary.resolve("backup");
        Notebook.run(0, "init", dir, "--replicas", 1, "--base-port", Ports.next());
        Files.writeString(dir.resolve("shop.properties"), "price=1");
        Files.writeString(dir.resolve("settings.list"), "shop.properties\n");
        new ClusterFolder(dir).start(0, new Notebook(0)).close();
    }

    @Test
    void aListedSettingThatOnlyTheBackupHasIsNotDroppedInSilence() throws IOException {
        Notebook.run(0, "backup", dir, backup, "--stores");
        Files.delete(dir.resolve("shop.properties"));

        String said = Notebook.run(-1, "restore", restored, backup, "--from", dir);

        assertThat(Files.exists(restored.resolve("shop.properties"))
                        || Files.notExists(restored.resolve("cluster.yaml")))
                .as(said)
                .isTrue();
    }

    @Test
    void aPasswordThatWasChangedAfterAnEarlierReleasesBackupStaysPrivate() throws IOException {
        // Like release 1.0: the backup has every file, and the directory has no list.
        Path password = Files.writeString(dir.resolve("application.properties"), "password=EXPOSED");
        Files.writeString(dir.resolve("settings.list"), "application.properties\nshop.properties\n");
        Notebook.run(0, "backup", dir, backup, "--stores");
        Files.delete(dir.resolve("settings.list"));
        Files.writeString(password, "password=NEW-SECRET");

        Notebook.run(-1, "restore", restored, backup, "--from", dir);

        if (Files.exists(restored.resolve("cluster.yaml"))) { // A refusal is right, too.
            new ClusterFolder(restored).start(0, new Notebook(0)).close();
            Path next = temporary.resolve("next");
            Notebook.run(0, "backup", restored, next, "--stores");
            assertThat(Files.readString(next, ISO_8859_1).contains("NEW-SECRET"))
                    .as("the new password is in the restored cluster's backup")
                    .isFalse();
        }
    }
}
