package dev.quorate.usig.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The guide to custom USIGs registers the provider that is tested here, in the package {@code com.example.card}. */
class GuideTest {
    private static final Path GUIDE = Path.of("../../docs/build/custom-usig.md");

    @Test
    void theRegistrationInTheGuideIsTheOneThatIsFound() throws Exception {
        assertThat(Files.readString(Path.of("src/test/resources/META-INF/services/dev.quorate.usig.UsigProvider")))
                .contains(registration());
    }

    private static String registration() throws Exception {
        String guide = Files.readString(GUIDE);
        int start = guide.indexOf("```text\n") + "```text\n".length();
        return guide.substring(start, guide.indexOf('\n', start));
    }
}
