package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The reference of the commands says what their annotations say. */
class CommandsPageTest {
    @Test
    void thePageIsUpToDate() throws IOException {
        // Surefire runs in the module's directory.
        Path generated = Files.writeString(Path.of("target/commands.md"), CommandsPage.text());

        assertThat(Path.of("../../docs/reference/commands.md"))
                .as(
                        "docs/reference/commands.md is out of date. This test has regenerated it; in the project's folder, run:"
                                + " cp testing/bft-project-tests/target/commands.md docs/reference/commands.md")
                .content(StandardCharsets.UTF_8)
                .isEqualToNormalizingNewlines(Files.readString(generated));
    }
}
