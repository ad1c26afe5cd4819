package dev.quorate.objects;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Captures what {@link ObjectService} logs. */
final class ServiceLog extends Handler {
    private final List<String> lines = new CopyOnWriteArrayList<>();

    private ServiceLog() {}

    /** Returns the lines logged while {@code action} runs, including those of concurrent tests. */
    static String during(Runnable action) {
        Logger logger = Logger.getLogger(ObjectService.class.getName());
        ServiceLog log = new ServiceLog();
        logger.addHandler(log);
        try {
            action.run();
        } finally {
            logger.removeHandler(log);
        }
        return String.join("\n", log.lines);
    }

    @Override
    public void publish(LogRecord line) {
        lines.add(line.getMessage());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
