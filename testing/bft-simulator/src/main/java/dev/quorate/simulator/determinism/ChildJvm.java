package dev.quorate.simulator.determinism;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs one {@link ChildReplay} in a temporary directory. Neither the process nor the directory outlives the call. */
final class ChildJvm {
    private static final long MAX_FILE_BYTES = 256 << 20;

    /** One start in eight draws the wanted {@link HashOrder}. The last start accepts any. */
    private static final int MAX_STARTS = 100;

    private final Path directory;
    private final Duration timeout;
    private final long startNanos = System.nanoTime();

    private Process process;
    private boolean isClosed;

    private ChildJvm(Duration timeout) throws IOException {
        this.directory = Files.createTempDirectory("quorate-replay").toAbsolutePath();
        this.timeout = timeout;
    }

    /** @throws IOException if the child does not start, or ends without a report */
    static ChildReplay.Report run(ChildReplay.Task task, Duration timeout)
            throws IOException, InterruptedException, TimeoutException {
        ChildJvm child = new ChildJvm(timeout);
        Thread hook = new Thread(child::close, "quorate-replay-cleanup");
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            return child.execute(task);
        } finally {
            child.close();
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    private ChildReplay.Report execute(ChildReplay.Task task)
            throws IOException, InterruptedException, TimeoutException {
        try (ObjectOutputStream out = new ObjectOutputStream(
                new BufferedOutputStream(Files.newOutputStream(directory.resolve(ChildReplay.TASK))))) {
            out.writeObject(task);
        }
        Machine machine = task.machine();
        JavaCommand command = new JavaCommand(machine, directory);
        String order = machine.isEast() ? HashOrder.ASCENDING : HashOrder.DESCENDING;
        int exitCode = HashOrder.TRY_AGAIN;
        for (int start = 1; start <= MAX_STARTS && exitCode == HashOrder.TRY_AGAIN; start++) {
            Process started = start(command.withOrder(
                    machine.has(Machine.Trait.HASH_ORDER) && start < MAX_STARTS ? order : HashOrder.ANY));
            if (!started.waitFor(timeout.toNanos() - (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS)) {
                throw new TimeoutException("a child JVM did not finish within " + timeout.toSeconds() + " s");
            }
            exitCode = started.exitValue();
        }
        if (exitCode != 0) {
            throw new IOException("a child JVM exited with " + exitCode);
        }
        Object answer = read(directory.resolve(ChildReplay.REPORT));
        if (answer instanceof ChildReplay.Report report) {
            return report;
        }
        throw new IOException(answer.toString());
    }

    private synchronized Process start(ProcessBuilder command) throws IOException {
        if (isClosed) {
            throw new IOException("this JVM is shutting down");
        }
        process = command.start();
        return process;
    }

    private synchronized void close() {
        isClosed = true;
        if (process != null && process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
        delete(directory.toFile());
    }

    /** Reads a task or a report. Only this user can write to their directory. */
    static Object read(Path file) throws IOException {
        if (Files.size(file) > MAX_FILE_BYTES) {
            throw new IOException(
                    "the " + file.getFileName() + " of a child JVM exceeds " + (MAX_FILE_BYTES >> 20) + " MiB");
        }
        try (ObjectInputStream in = new ObjectInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            return in.readObject();
        } catch (ClassNotFoundException | EOFException e) {
            throw new IOException("the " + file.getFileName() + " of a child JVM is unreadable: " + e, e);
        }
    }

    /** Deletes as much of a tree as it can, without following links. */
    static void delete(File file) {
        File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
        if (children != null) {
            Arrays.stream(children).forEach(ChildJvm::delete);
        }
        var _ = file.delete();
    }
}
