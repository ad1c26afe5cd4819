package dev.quorate.operator.trial;

import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.EndOfInput;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The processes of one trial. They stop when this is closed, and when this process gets a signal. */
final class TrialProcesses implements AutoCloseable {
    private static final long CHECK_MILLIS = 200;

    private final List<String> program;
    private final Path folder;
    private final List<ChildProcess> all = new CopyOnWriteArrayList<>();

    // Guarded by this.
    private final List<ChildProcess> withPidFiles = new ArrayList<>();
    private boolean isClosed;

    /** @param program the command line, up to the name of a command */
    TrialProcesses(List<String> program, Path folder) {
        this.program = program;
        this.folder = folder;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "end-trial"));
    }

    /** @param name what the process calls itself when it says that it listens */
    ChildProcess start(String name, String... arguments) throws IOException {
        List<String> command = Stream.of(program, List.of(arguments), List.of(EndOfInput.OPTION))
                .flatMap(List::stream)
                .toList();
        all.add(new ChildProcess(name, command, file(name, ".log")));
        return all.getLast();
    }

    private Path file(String name, String ending) {
        return folder.resolve(name.replace(' ', '-') + ending);
    }

    /** Writes the pid files once all processes listen. A second trial in the same directory fails before that, and leaves them alone. */
    void awaitListening() throws IOException, InterruptedException {
        for (ChildProcess process : all) {
            process.awaitListening();
        }
        writePidFiles();
    }

    private synchronized void writePidFiles() throws IOException {
        for (ChildProcess process : isClosed ? List.<ChildProcess>of() : all) {
            DurableWrite.FOLDER_FILE.replace(file(process.name(), ".pid"), process.pid() + "\n");
            withPidFiles.add(process);
        }
    }

    void requireAlive() throws IOException {
        for (ChildProcess process : all) {
            process.requireAlive();
        }
    }

    /** Tells of each process that ends. Returns once this has been closed. */
    void supervise(PrintWriter out) throws InterruptedException {
        while (reportEnds(out)) {
            Thread.sleep(CHECK_MILLIS);
        }
    }

    private synchronized boolean reportEnds(PrintWriter out) {
        for (ChildProcess ended :
                withPidFiles.stream().filter(process -> !process.isAlive()).toList()) {
            forget(ended);
            out.printf(
                    "%s has ended with exit code %d; its log is %s. The next trial starts it again.%n",
                    ended.name(), ended.exitCode(), ended.log());
        }
        if (!isClosed && withPidFiles.isEmpty()) {
            throw CliException.failure("all processes of the trial have ended");
        }
        return !isClosed;
    }

    /** Deletes its pid file at once, because another program may get that id. */
    private void forget(ChildProcess ended) {
        file(ended.name(), ".pid").toFile().delete();
        withPidFiles.remove(ended);
    }

    /** Sends SIGTERM, and waits. Each process limits the time that it takes to stop. */
    @Override
    public synchronized void close() {
        isClosed = true;
        all.forEach(process -> process.handle().destroy());
        all.forEach(process -> process.handle().onExit().join());
        List.copyOf(withPidFiles).forEach(this::forget);
    }
}
