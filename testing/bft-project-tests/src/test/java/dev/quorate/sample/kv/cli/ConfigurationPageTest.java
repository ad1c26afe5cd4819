package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The reference shows what {@code kv init} really writes. */
class ConfigurationPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/configuration.md");

    @TempDir
    private static Path directory;

    @BeforeAll
    static void init() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        CommandLine kv = Main.commands(nowhere, nowhere, CommandLine.defaultFactory(), KvCommand.COMMANDS);
        assertThat(kv.execute("init", directory.toString(), "--clients", "2")).isZero();
    }

    @Test
    void theExampleIsTheFileOfANewCluster() throws IOException {
        String shown = Files.readString(PAGE).split("```(yaml)?", 3)[1];

        assertThat(ClusterConfig.parse(shown).f()).isEqualTo(1);
        assertThat(settings(shown)).isEqualTo(settings(Files.readString(new ClusterFolder(directory).configFile())));
    }

    /** Without comments and random values. */
    private static List<String> settings(String yaml) {
        return yaml.replaceAll(" *#.*|\\p{XDigit}{32}", "")
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }

    @Test
    void everyLimitHasItsDefaultItsValueInANewClusterAndItsRange() throws IOException {
        Map<Limit, Integer> written =
                new ClusterFolder(directory).config().limits().changed();
        String page = Files.readString(PAGE);

        for (Limit limit : Limit.values()) {
            String inNewCluster = written.containsKey(limit) ? written.get(limit) + " " : "";
            assertThat(page)
                    .contains("| `%s` | %s | %s| %s–%s |"
                            .formatted(
                                    limit.configName(), limit.defaultValue(), inNewCluster, limit.min(), limit.max()));
        }
    }
}
