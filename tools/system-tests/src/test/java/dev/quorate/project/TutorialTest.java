package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class TutorialTest {
    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aNewcomerSeesWhatThePageShows(@TempDir Path dir) throws IOException {
        try (GuideReader reader = new GuideReader(dir)) {
            reader.follow("docs/tutorial.md");
            assertThat(reader.type("mvn --offline package\n")).doesNotContain("WARN");
            reader.follow("docs/build/first-upgrade.md");

            assertThat(reader.project.resolve("v2.jar")).exists();
        }
    }
}
