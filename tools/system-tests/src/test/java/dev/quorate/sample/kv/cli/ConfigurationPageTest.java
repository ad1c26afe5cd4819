package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reference shows what {@code kv init} really writes. */
class ConfigurationPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/configuration.md");

    @TempDir
    private static Path directory;

    @BeforeAll
    static void init() {
        assertThat(KvCommands.silent().execute("init", directory.toString(), "--clients", "2"))
                .isZero();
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
}
