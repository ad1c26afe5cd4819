package dev.quorate.objects;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Captures what {@link ObjectService} logs. */
final class ServiceLog extends AppenderBase<ILoggingEvent> {
    private final List<String> lines = new CopyOnWriteArrayList<>();

    private ServiceLog() {}

    /** Returns the lines logged while {@code action} runs, including those of concurrent tests. */
    @SuppressWarnings("LockOnNonEnclosingClassLiteral")
    static String during(Runnable action) {
        Logger logger;
        // While another test initialises SLF4J under this lock, it would return a substitute.
        synchronized (LoggerFactory.class) {
            logger = (Logger) LoggerFactory.getLogger(ObjectService.class);
        }
        ServiceLog log = new ServiceLog();
        log.start();
        logger.addAppender(log);
        try {
            action.run();
        } finally {
            logger.detachAppender(log);
        }
        return String.join("\n", log.lines);
    }

    @Override
    protected void append(ILoggingEvent line) {
        lines.add(line.getFormattedMessage());
    }
}
