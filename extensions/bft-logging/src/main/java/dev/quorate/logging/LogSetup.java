package dev.quorate.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.quorate.operator.cli.LogLevel;
import java.util.stream.Stream;

/** Logs to standard error, unless the user has configured Logback. Reading a {@code logback.xml} would slow every command's start. */
public final class LogSetup extends ContextAwareBase implements Configurator {
    @Override
    public ExecutionStatus configure(LoggerContext logs) {
        if (System.getProperty("logback.configurationFile") != null
                || Stream.of("/logback-test.xml", "/logback.xml")
                        .anyMatch(file -> LogSetup.class.getResource(file) != null)) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(logs);
        encoder.setLayout(new LogLayout());
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(logs);
        console.setTarget("System.err");
        console.setEncoder(encoder);
        console.start();

        String chosen = LogLevel.chosen().orElse(null);
        // The other commands say themselves which replicas do not answer, or answer wrongly.
        Level ofTransport = Level.toLevel(chosen, LogLevel.isServer() ? Level.INFO : Level.ERROR);
        logs.getLogger("dev.quorate.transport").setLevel(ofTransport);
        logs.getLogger("io.netty").setLevel(ofTransport);
        Logger root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.toLevel(chosen, LogLevel.isServer() ? Level.INFO : Level.WARN));
        root.addAppender(console);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
