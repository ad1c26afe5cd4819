package dev.quorate.transport.thread;

import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * The library classes that are first needed to log a failure and close a connection. If that failure is a full heap, their
 * initialisers fail too, and Java never runs one again. Logging and TLS would stay broken for the whole application.
 */
final class FailureClasses {
    private static final List<String> NAMES = List.of(
            "org.slf4j.event.Level",
            "org.slf4j.spi.DefaultLoggingEventBuilder",
            "ch.qos.logback.classic.spi.StackTraceElementProxy",
            "ch.qos.logback.classic.spi.ThrowableProxy",
            "io.netty.handler.ssl.SslCloseCompletionEvent",
            "io.netty.util.concurrent.PromiseNotifier",
            "java.util.concurrent.FutureTask",
            "sun.net.util.SocketExceptions",
            "sun.security.ssl.Alert",
            "sun.security.ssl.Alert$Level");

    private FailureClasses() {}

    /** Initialises those that this JVM has. */
    static void initialise() {
        for (String name : NAMES) {
            try {
                Class.forName(name);
            } catch (ClassNotFoundException | LinkageError e) {
                LoggerFactory.getLogger(FailureClasses.class).trace("{} is not available", name);
            }
        }
    }
}
