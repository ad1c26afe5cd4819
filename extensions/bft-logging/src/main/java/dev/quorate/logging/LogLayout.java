package dev.quorate.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.util.CachingDateFormatter;
import dev.quorate.core.service.LogText;

/**
 * The lines of the log: time, level, class and message. Logback's patterns would slow every command's start, and need a regular
 * expression for each line. Thread-safe.
 */
final class LogLayout extends LayoutBase<ILoggingEvent> {
    private static final int LEVEL_WIDTH = 5;

    /** Loads the time zones only once there is a line. */
    private static final class Times {
        static final CachingDateFormatter FORMAT = new CachingDateFormatter("HH:mm:ss.SSS");
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        String level = event.getLevel().toString();
        String logger = event.getLoggerName();
        StringBuilder line = new StringBuilder(128)
                .append(Times.FORMAT.format(event.getTimeStamp()))
                .append(' ')
                .append(level)
                .append(" ".repeat(1 + LEVEL_WIDTH - level.length()))
                .append(logger, logger.lastIndexOf('.') + 1, logger.length())
                .append(" - ");
        // A message that quotes a caller can neither begin a line nor steer a terminal.
        String message = String.valueOf(event.getFormattedMessage());
        if (LogText.isPlain(message)) {
            line.append(message);
        } else {
            message.codePoints().forEach(c -> line.appendCodePoint(LogText.isPlain(c) ? c : '?'));
        }
        return line.append(System.lineSeparator())
                .append(ThrowableProxyUtil.asString(event.getThrowableProxy()))
                .toString();
    }
}
