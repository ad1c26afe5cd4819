package dev.quorate.operator.trial;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.EndOfInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A replica or gateway in a process of its own. With {@link EndOfInput#OPTION}, it ends when this process does, however that may be. */
public class ChildProcess {
    private static final long KILL_SECONDS = 10;
    private static final long POLL_MILLIS = 5;

    private final String name;
    private final Path log;

    /** Where the output of this process begins in the log. */
    private final long logStart;

    private final Process process;

    /** Starts it, and appends its output to {@code log}. */
    protected ChildProcess(String name, List<String> command, Path log) throws IOException {
        this.name = name;
        this.log = log;
        logStart = log.toFile().length();
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    final String name() {
        return name;
    }

    final Path log() {
        return log;
    }

    public final long pid() {
        return process.pid();
    }

    public final ProcessHandle handle() {
        return process.toHandle();
    }

    public final boolean isAlive() {
        return process.isAlive();
    }

    /** Only once it has ended. */
    public final int exitCode() {
        return process.exitValue();
    }

    /** What this process has printed and logged so far. */
    public final String output() throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(logStart);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Waits until it listens at its address. Throws if it ends first. */
    public final void awaitListening() throws IOException, InterruptedException {
        while (!output().contains(name + " listens ")) {
            requireAlive();
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Throws, with the reason if the log has one, if the process has ended by itself. */
    public final void requireAlive() throws IOException {
        if (!isAlive()) {
            String last = output().lines().reduce("", (_, line) -> ": " + line);
            throw CliException.failure(name + " has ended with exit code " + exitCode() + last);
        }
    }

    /** Writes to its standard input, which Quorate's commands ignore. */
    public final void writeLine(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    /** Kills it at once (SIGKILL), without a chance to say goodbye. */
    public final void kill() {
        process.destroyForcibly();
    }

    /** Waits until it has ended, after {@link #kill}. */
    public final void awaitEnd() throws InterruptedException {
        process.waitFor(KILL_SECONDS, TimeUnit.SECONDS);
    }
}
