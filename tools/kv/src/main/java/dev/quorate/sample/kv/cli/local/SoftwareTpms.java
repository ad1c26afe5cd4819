package dev.quorate.sample.kv.cli.local;

import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs one swtpm for each replica of a {@link LocalCluster}, so that it never uses the machine's TPM. Thread-safe. */
final class SoftwareTpms {
    /** The name of the provider that needs them. */
    static final String PROVIDER = "tpm";

    /** A software TPM does not wear out, so the default rate and budget would only slow a demo down. */
    static final Map<String, String> SETTINGS = Map.of("maxUisPerSecond", "1000", "enduranceWrites", "1000000000000");

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 10;

    private final List<Process> processes = new ArrayList<>();
    private boolean isStopped;

    /** The program of that name, if it is installed. */
    private static Optional<Path> onPath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .filter(folder -> !folder.isEmpty())
                .map(folder -> Path.of(folder, program).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Starts a TPM that keeps its files in {@code state}, and returns its socket. */
    Path start(Path state) throws IOException {
        Path program = onPath("swtpm")
                .orElseThrow(() -> CliException.mistake("--usig tpm needs the software TPM swtpm, which is not on the"
                        + " PATH. Install it: apt install swtpm, dnf install swtpm, or brew install swtpm"));
        Path socket = state.resolve("socket").toAbsolutePath();
        Path log = state.resolve("log");
        ProcessBuilder builder = new ProcessBuilder(program.toString());
        builder.command().addAll(List.of("socket", "--tpm2", "--flags", "not-need-init,startup-clear"));
        builder.command().addAll(List.of("--tpmstate", "dir=" + state, "--server", "type=unixio,path=" + socket));
        Process process;
        synchronized (this) {
            if (isStopped) {
                throw new InterruptedIOException("the cluster is being stopped");
            }
            PrivateFiles.createDirectory(state);
            process = Children.start(builder.redirectErrorStream(true).redirectOutput(log.toFile()));
            processes.add(process);
        }
        await(process, socket, log);
        return socket;
    }

    private static void await(Process process, Path socket, Path log) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try {
            while (!accepts(socket)) {
                if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline >= 0) {
                    throw CliException.failure(
                            "swtpm does not start: " + Files.readString(log).strip());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while swtpm starts");
        }
    }

    private static boolean accepts(Path socket) {
        try {
            SocketChannel.open(UnixDomainSocketAddress.of(socket)).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns when all have ended. */
    synchronized void stop() {
        isStopped = true;
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
