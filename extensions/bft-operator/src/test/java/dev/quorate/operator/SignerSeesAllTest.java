package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An administrator sees all that a change does, whoever has written its file. */
class SignerSeesAllTest {
    private static final int CLIENTS = 14;

    @TempDir
    private Path temporary;

    private final Terminal terminal = new Terminal();
    private String dir;
    private ClusterChange change;

    @BeforeEach
    void makeAFolderWithoutAClientsKey() throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary.resolve("home"));
        dir = folder.path().toString();
        terminal.expect(0, "init", dir, "--clients", String.valueOf(CLIENTS));
        for (int client = 0; client < CLIENTS; client++) {
            Files.delete(folder.clientKey(client));
        }
        change = ClusterChange.of(folder.config()).fastReads(false);
    }

    private String textOf(ClusterConfig next) {
        return new String(
                SignedChange.of(change.inForce(), next, List.of())
                        .configuration()
                        .toArray(),
                UTF_8);
    }

    private String sign(int exitCode, String yaml) throws IOException {
        Bytes unsigned = new SignedChange(Bytes.wrap(yaml.getBytes(UTF_8)), new TreeMap<>()).encode();
        Path file = Files.write(temporary.resolve("change"), unsigned.toArray());
        return terminal.expect(exitCode, "sign", dir, file.toString());
    }

    @Test
    void eachOfManyClientsIsNamed() throws IOException {
        List.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 13).forEach(id -> change.mayBackUp(new ClientId(id), true));

        assertThat(sign(0, textOf(change.next()))).contains("11 clients are allowed to back up", ": 1 to 10, 13");
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 9})
    void onlyATextThatACommandWouldWriteIsSigned(int level) throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary.resolve("level-" + level));
        dir = folder.path().toString();
        terminal.expect(0, "init", dir, "--clients", "1", "--level", String.valueOf(level));
        Files.delete(folder.clientKey(0));
        change = ClusterChange.of(folder.config()).fastReads(false);

        assertThat(sign(2, "# Harmless.\n" + textOf(change.next()))).contains("was edited");
        assertThat(sign(0, textOf(change.next()))).contains("has 1 of the 1 signatures");
    }

    @Test
    void aLevelWithKeysThatThisReleaseCannotShowIsRefused() throws IOException {
        int level = change.inForce().versions().level();
        String yaml = textOf(change.next()).replace("level: " + level, "level: " + (level + 1));

        assertThat(sign(2, yaml.replace("format:", "rightOfALaterRelease: true\nformat:")))
                .contains("release that supports");
    }

    @Test
    void anEpochThatLeavesNoRoomForRejoinsIsRefused() throws IOException {
        String yaml = textOf(change.next()).replace("  number: 1", "  number: 1\n  renewals: " + Integer.MAX_VALUE);

        assertThat(sign(2, yaml)).contains("rejoin epochs");
    }
}
