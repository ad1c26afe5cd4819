package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BackupListener;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Party;
import dev.quorate.core.Replica;
import dev.quorate.junit.ports.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What leaves a cluster directory: in backups, in restores, and through Git. */
class PrivateFilesOfAClusterTest {
    private static final String SETTING = "separator=\u00A0\r\n";

    @TempDir
    private Path temporary;

    private Path dir;
    private Path list;
    private Path backup;

    @BeforeEach
    void startWithOneSettingAndAddAPassword() throws IOException {
        dir = temporary.resolve("old");
        list = dir.resolve("settings.list");
        backup = temporary.resolve("backup");
        Notebook.run(0, "init", dir, "--replicas", 1, "--base-port", Ports.next());
        Files.writeString(dir.resolve("shop.properties"), SETTING);
        Files.writeString(list, "shop.properties\n");
        start().close();
        Files.writeString(dir.resolve("application.properties"), "password=SECRET");
    }

    private Replica start() throws IOException {
        return new ClusterFolder(dir).start(0, new Notebook(0));
    }

    @Test
    void onlyListedSettingsAreBackedUpAndRestoredUnchanged() throws IOException {
        start().close();
        Path restored = temporary.resolve("new");

        Notebook.run(0, "backup", dir, backup, "--stores");
        Notebook.run(0, "restore", restored, backup, "--from", dir);

        assertThat(backup).content(ISO_8859_1).contains("separator").doesNotContain("SECRET");
        assertThat(Files.readString(restored.resolve("shop.properties"))).isEqualTo(SETTING);
        assertThat(restored.resolve("application.properties")).doesNotExist();
        assertThat(restored.resolve("settings.list")).hasContent("shop.properties");
    }

    @Test
    void aDirectoryWithoutAListStartsButPassesOnNoFileOfUnknownPurpose() throws IOException {
        Notebook.run(0, "backup", dir, backup, "--stores");
        Files.delete(list);
        start().close();

        assertThat(List.of(
                        Notebook.run(2, "backup", dir, temporary.resolve("other"), "--stores"),
                        Notebook.run(2, "restore", temporary.resolve("new"), backup, "--from", dir)))
                .allMatch(refusal -> refusal.contains("application.properties") && refusal.contains("settings.list"));
        try (BftClient client = new ClusterFolder(dir).connect(0)) {
            assertThatThrownBy(() -> client.backUp(
                            temporary.resolve("other"), Fingerprint.settings(dir), new BackupListener() {}))
                    .hasMessageContaining("settings.list");
        }
        assertThat(Fingerprint.settings(dir)).containsKey("shop.properties");

        Files.delete(dir.resolve("application.properties"));
        Notebook.run(0, "restore", temporary.resolve("new"), backup, "--from", dir);
    }

    @Test
    void aListOfVersion1IsStillReadAndItsFilesMustBeThere() throws IOException {
        Files.write(list, Files.readAllBytes(Path.of("src/test/resources/settings-1/settings.list")));

        assertThat(Notebook.run(2, "backup", dir, backup, "--stores")).contains("names prices.properties");
        Files.writeString(dir.resolve("prices.properties"), "seat=1");
        assertThat(Notebook.run(0, "backup", dir, backup, "--stores")).contains("prices.properties, shop.properties");
    }

    @Test
    void aStartCommandKeepsTheFingerprintThatIgnoredNoBreakSpaces() throws IOException {
        Path file = Files.writeString(dir.resolve("shop.properties"), SETTING.replace('\u00A0', ' '));
        Fingerprint earlier = Fingerprint.of(new ClusterFolder(dir).config(), dir);
        Files.writeString(file, SETTING);

        assertThat(Fingerprint.of(new Party(dir).join(earlier).config(), dir)).isNotEqualTo(earlier);
    }

    @Test
    void aRestoreGivesTheBackupRightOnlyToCardsWithAReplica() throws IOException {
        Notebook.run(0, "backup", dir, backup, "--stores");
        Path ann = temporary.resolve("ann");
        Notebook.run(0, "card", ann, "ann", "host:1");
        Notebook.run(0, "card", temporary.resolve("bob"), "bob", "--roles", "client");
        Notebook.run(0, "card", temporary.resolve("cy"), "cy", "--roles", "client");
        List<Path> cards =
                List.of(ann.resolve("ann.card"), temporary.resolve("bob/bob.card"), temporary.resolve("cy/cy.card"));

        Notebook.run(0, "restore", ann, backup, "--from", dir, "--replace-client", "0=bob", "--cards", cards);

        assertThat(new ClusterFolder(ann).config().clients())
                .filteredOn(ClientInfo::mayBackUp)
                .extracting(client -> client.name().orElse(""))
                .containsExactly("ann");
    }

    @Test
    void gitIgnoresTheKeysOfEveryNewDirectoryAndKeepsItsOwnersRules() throws IOException {
        Path restored = Files.createDirectory(temporary.resolve("new"));
        Files.writeString(restored.resolve(".gitignore"), "notes");
        Notebook.run(0, "backup", dir, backup, "--stores");
        Notebook.run(0, "restore", restored, backup, "--from", dir);
        Notebook.run(0, "card", temporary.resolve("ann"), "ann", "host:1");

        for (Path folder : List.of(dir, restored, temporary.resolve("ann"))) {
            assertThat(Files.readAllLines(folder.resolve(".gitignore")))
                    .containsOnlyOnce("/*.key", "/*.key.*", "/usig-*/");
        }
        assertThat(Files.readAllLines(restored.resolve(".gitignore"))).startsWith("notes");
    }
}
