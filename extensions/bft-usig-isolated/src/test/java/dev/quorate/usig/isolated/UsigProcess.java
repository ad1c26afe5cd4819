package dev.quorate.usig.isolated;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A process of these tests: the USIG's, or a client's. It ends with the process that started it. */
final class UsigProcess {

    private final Process process;
    private final String firstLine;

    private UsigProcess(Process process, String firstLine) {
        this.process = process;
        this.firstLine = firstLine;
    }

    /** Serves the USIG in {@code directory}; returns when it listens, throws if it ends before. */
    static UsigProcess serve(Path directory, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("serve", directory.toString(), "--until-end-of-input"));
        arguments.addAll(List.of(options));
        return start(Main.class, arguments);
    }

    /** Starts a class, and waits for the first line that it prints. */
    static UsigProcess start(Class<?> main, List<String> arguments) throws IOException {
        // Java's own warnings would be among what the test reads.
        List<String> options =
                List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xlog:disable", "-Xlog:all=warning:stderr");
        Process process = Programs.java(main, options, arguments.toArray(String[]::new))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String line = process.inputReader().readLine();
        if (line == null) {
            throw new IOException(main.getSimpleName() + " ended before it was ready");
        }
        return new UsigProcess(process, line);
    }

    String firstLine() {
        return firstLine;
    }

    String readLine() throws IOException {
        return process.inputReader().readLine();
    }

    /** SIGKILL; returns when it is gone. */
    void kill() throws InterruptedException {
        process.destroyForcibly();
        awaitEnd();
    }

    /** SIGTERM; returns its exit code. */
    int terminate() throws InterruptedException {
        process.destroy();
        return awaitEnd();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Returns its exit code. */
    int awaitEnd() throws InterruptedException {
        process.waitFor();
        return process.exitValue();
    }
}
