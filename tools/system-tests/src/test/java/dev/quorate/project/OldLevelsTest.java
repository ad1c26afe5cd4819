package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Versions;
import dev.quorate.project.Sources.Source;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Main code keeps what old data needs, and nothing that only old programs need. */
class OldLevelsTest {
    private static final Pattern CHECK = Pattern.compile("Versions\\.Feature\\.([A-Z_]+)");
    private static final Versions OLDEST_SERVED = new Versions(Versions.oldestLevel(), 0);

    private final List<Source> main = Sources.in("src/main/java");

    @Test
    void onlyOldDataDependsOnALevelThatIsNotServed() {
        List<String> needed = Sources.read(Path.of("src/test/resources/old-level-checks.txt"))
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();

        assertThat(main.stream()
                        .filter(source -> !source.name().contains(".legacy."))
                        .flatMap(OldLevelsTest::oldChecksIn))
                .as(
                        "delete the check, or list it in old-level-checks.txt if stored data or signed evidence depends on it")
                .containsExactlyInAnyOrderElementsOf(needed);
    }

    private static Stream<String> oldChecksIn(Source source) {
        return CHECK.matcher(source.text())
                .results()
                .map(check -> Versions.Feature.valueOf(check.group(1)))
                .filter(OLDEST_SERVED::has)
                .map(feature -> source.simpleName() + " " + feature);
    }

    @Test
    void nothingIsDeprecated() {
        assertThat(main.stream().filter(source -> source.text().contains("@Deprecated")))
                .as("delete it, and put the upgrade step into the changelog")
                .isEmpty();
    }
}
