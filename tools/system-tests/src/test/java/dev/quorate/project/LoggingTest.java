package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.project.Sources.Source;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class LoggingTest {
    private static final Pattern OTHER_LOGGERS =
            Pattern.compile("System\\s*(\\.|::)(getLogger|Logger)|java\\.util\\.logging");

    @Test
    void mainCodeLogsOnlyThroughSlf4j() {
        assertThat(Sources.in("src/main/java"))
                .isNotEmpty()
                .filteredOn(source -> OTHER_LOGGERS.matcher(source.text()).find())
                .extracting(Source::name)
                .as("Warnings of other loggers miss the application's log files. Use SLF4J")
                .isEmpty();
    }
}
