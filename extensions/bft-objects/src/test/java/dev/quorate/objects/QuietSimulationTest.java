package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
@Tag("long")
class QuietSimulationTest {
    public interface Names {
        int add(String name);
    }

    static final class Careless implements Names {
        private final StoredTimers<String> timers = new StoredTimers<>(key -> {});

        @Override
        public int add(String name) {
            timers.set("soon", Instant.EPOCH);
            if ("a".equals(name)) {
                return 0;
            }
            throw new NullPointerException();
        }
    }

    @Test
    void aPassingSimulationLogsOneLineForEachPlaceThatThrows() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        root.addAppender(lines);
        try {
            ObjectSimulation.of(Names.class, Careless::new).requireHolds(1);
        } finally {
            root.detachAppender(lines);
        }

        assertThat(lines.list)
                .filteredOn(line -> line.getLevel().isGreaterOrEqual(Level.INFO))
                .allMatch(line -> line.getThrowableProxy() == null)
                .extracting(ILoggingEvent::getFormattedMessage)
                .hasSizeLessThan(4)
                .noneMatch(line -> line.contains("nothing fires timers"))
                .filteredOn(line -> line.contains("Careless"))
                .singleElement()
                .asString()
                .contains("NullPointerException at", "Careless.add");
    }
}
