package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import dev.quorate.logging.LogSetup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What the library logs while a command of {@code kv} runs. */
class LogLevelTest {
    /** Runs a command, and then logs as parts of the library would. */
    public static void main(String[] args) {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        Main.run(nowhere, nowhere, "size", "--help");
        LoggerFactory.getLogger("dev.quorate.core.folder.FolderFiles").warn("Cannot update {}", "Zoë\nforged\033");
        LoggerFactory.getLogger("dev.quorate.core.storage.Engines").info("routine");
        LoggerFactory.getLogger("dev.quorate.transport.channel.Dialer").warn("noise");
    }

    @Test
    void warningsAreShownAsOneLineEachButNotThoseOfConnections() throws IOException {
        List<String> java = Cli.java(System.getProperty("java.class.path"));
        java.set(java.size() - 1, LogLevelTest.class.getName());
        ProcessBuilder command = new ProcessBuilder(java);
        command.environment().remove("KV_LOG");

        assertThat(command.start().getErrorStream())
                .asString(StandardCharsets.UTF_8)
                .contains("FolderFiles - Cannot update Zo", "?forged?")
                .doesNotContain("routine", "noise");
    }

    @Test
    void aLoggedMessageStaysOnOneLineOfStandardError() {
        LoggerContext logs = new LoggerContext();
        new LogSetup().configure(logs);
        Logger root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
        var console =
                (ConsoleAppender<ILoggingEvent>) root.iteratorForAppenders().next();

        assertThat(console.getTarget()).isEqualTo("System.err");
        assertThat(console.getEncoder().encode(new LoggingEvent("", root, Level.WARN, "a\nb", null, null)))
                .asString(StandardCharsets.UTF_8)
                .contains("WARN  ROOT - a?b");
        assertThat(console.getEncoder()
                        .encode(new LoggingEvent(
                                "", logs.getLogger("a.B"), Level.ERROR, "c", new IOException("d"), null)))
                .asString(StandardCharsets.UTF_8)
                .matches("(?s)[0-9:]{8}\\.[0-9]{3} ERROR B - c\\Rjava.io.IOException: d\\R\tat .*\\R");
    }
}
