package dev.quorate.core.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A test runs an old feature level only if it names that level, although the stable API's short forms mean level 1. */
class NamedLevelsTest {
    /** A short form, unless the rest of its statement gives versions or rules. */
    private static final Pattern UNNAMED = Pattern.compile(
            "(new ClusterConfig|new Operation|Operation\\.ofFastRead|ClusterFolder\\.create)\\((?![^;]*(Versions|withRules)).*");

    @Test
    void theSharedClusterRunsTheNewestLevel() {
        assertThat(ConfigAndKeys.pbft(4).config().versions()).isEqualTo(Versions.newest(0));
    }

    @Test
    void noTestGetsLevelOneByDefault() throws IOException {
        List<String> unnamed = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".java")).toList()) {
                UNNAMED.matcher(Files.readString(file))
                        .results()
                        .forEach(call -> unnamed.add(file.getFileName() + ": " + call.group()));
            }
        }
        assertThat(unnamed)
                .as("Use ConfigAndKeys or TestOperations, or name the level in the same statement")
                .isEmpty();
    }
}
