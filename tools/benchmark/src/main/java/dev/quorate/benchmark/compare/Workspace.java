package dev.quorate.benchmark.compare;

import dev.quorate.crypto.files.Scratch;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.sample.kv.cli.local.Children;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Temporary files and child processes, which are all gone after {@link #close}, Ctrl-C or SIGTERM. */
public final class Workspace implements AutoCloseable {
    /** A first build may download its libraries. */
    private static final Duration RUN_TIMEOUT = Duration.ofMinutes(30);

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(10);

    private final Scratch scratch;
    private final List<Process> children = new ArrayList<>();
    private final List<Process> servers = new ArrayList<>();
    private boolean isClosed;

    public Workspace(String prefix) throws IOException {
        scratch = Scratch.temporary(prefix);
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "close-workspace"));
    }

    public synchronized Path newFolder() throws IOException {
        return Files.createTempDirectory(scratch.path().toAbsolutePath(), "");
    }

    /** Starts a process whose errors go to its output. */
    synchronized Process start(ProcessBuilder command) throws IOException {
        if (isClosed) {
            throw new IOException("interrupted");
        }
        Process child = command.redirectErrorStream(true).start();
        children.add(child);
        return child;
    }

    /** Starts a process that must clean up after itself. It gets the signal before it is killed, and also if this process is. */
    public synchronized Process startServer(ProcessBuilder command, String signal) throws IOException {
        Process server = start(Children.signalledAtEnd(command, signal));
        servers.add(server);
        return server;
    }

    /** Runs a command to its end. If it fails, throws with Maven's first error, or else the last line of output. */
    public void run(Path directory, String... command) throws IOException, InterruptedException {
        Path log = newFolder().resolve("output");
        Process child =
                start(new ProcessBuilder(command).directory(directory.toFile()).redirectOutput(log.toFile()));
        if (!child.waitFor(RUN_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException("not finished after " + Seconds.show(RUN_TIMEOUT));
        } else if (child.exitValue() != 0) {
            try (BufferedReader in =
                    new BufferedReader(new InputStreamReader(Files.newInputStream(log), StandardCharsets.UTF_8))) {
                throw new IOException(in.lines()
                        .reduce("no output", (kept, next) -> kept.matches("\\[ERROR] (/|Failed).*") ? kept : next));
            }
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        long deadline = System.nanoTime() + KILL_TIMEOUT.toNanos();
        servers.forEach(server -> stop(server, deadline));
        children.stream().filter(Process::isAlive).forEach(child -> kill(child.toHandle(), deadline));
        scratch.closeIfPossible();
    }

    private static void stop(Process server, long deadline) {
        try {
            server.getOutputStream().close();
            awaitEnd(server.toHandle(), deadline);
        } catch (IOException e) {
            // It is killed instead.
        }
    }

    /** Kills children before their parent, because orphans could no longer be found. */
    private static void kill(ProcessHandle process, long deadline) {
        do {
            process.children().forEach(child -> kill(child, deadline));
        } while (process.children().findAny().isPresent() && System.nanoTime() - deadline < 0);
        process.destroyForcibly();
        awaitEnd(process, deadline);
    }

    private static void awaitEnd(ProcessHandle process, long deadline) {
        while (process.isAlive() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
