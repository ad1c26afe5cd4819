package dev.quorate.sample.kv.cli.local;

import dev.quorate.core.ReplicaId;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.DurabilityName;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A replica in a process of its own, which ends when this process ends, however that may be. */
public final class ReplicaProcess {
    record Program(String mainClass, List<String> options) {
        static final Program KV = new Program(KV_MAIN, List.of());
    }

    /** Named, not referenced: the commands depend on this package, not the reverse. */
    public static final String KV_MAIN = "dev.quorate.sample.kv.cli.Main";

    /** The option that tells a replica to end with the process that has started it. */
    public static final String UNTIL_END_OF_INPUT = "--until-end-of-input";

    private static final long KILL_SECONDS = 10;
    private static final int ANSWER_MILLIS = 5_000;
    private static final Pattern ENDPOINT = Pattern.compile("(?m)^probes and metrics are at (\\S+/)$");
    private static final long POLL_MILLIS = 5;

    /** Java options for replicas that should start quickly. */
    public static final List<String> QUICK_START = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private static final List<String> COLLECTOR = optionsIn("collector.options");

    /** If the user sets one of these options, {@link #COLLECTOR} is left out. Java refuses to start with two collectors. */
    static final Pattern CHOSEN_COLLECTOR = Pattern.compile("-XX:[+-]Use[A-Za-z0-9]*GC|-XX:MaxGCPauseMillis");

    /** Java options for replicas that should be fast in the long run, as in the {@code kv} script. */
    public static final List<String> FULL_SPEED = fullSpeed(System.getenv());

    /** Java options that the {@code kv} script gives every command. */
    public static final List<String> SCRIPT_OPTIONS = optionsIn("java.options");

    /** Where Java's own warnings go in this process. */
    private static final List<String> LOGGING = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(option -> option.startsWith("-Xlog:"))
            .toList();

    private final ReplicaId id;
    private final Path log;
    /** Where the output of this process begins in the log. */
    private final long logStart;

    private final Process process;
    private final AtomicBoolean wasPaused = new AtomicBoolean();

    private ReplicaProcess(ReplicaId id, Path log, long logStart, Process process) {
        this.logStart = logStart;
        this.id = id;
        this.log = log;
        this.process = process;
    }

    static List<String> fullSpeed(Map<String, String> environment) {
        boolean isChosen = Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                .anyMatch(name -> CHOSEN_COLLECTOR
                        .matcher(environment.getOrDefault(name, ""))
                        .find());
        return isChosen ? List.of() : COLLECTOR;
    }

    /** Reads an argument file of the {@code kv} script, in bft-sample-kv. Java cannot do that itself, because the file may be in a jar. */
    private static List<String> optionsIn(String file) {
        try (InputStream in = ReplicaProcess.class.getResourceAsStream(file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("-"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts {@code kv replica} with the Java and the class path of this process; its output goes to {@code log}. */
    static ReplicaProcess start(
            List<String> wrapper, Program program, LocalCluster.Plan plan, KvFolder folder, ReplicaId id, Path log)
            throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(SCRIPT_OPTIONS);
        command.addAll(plan.javaOptions());
        command.addAll(LOGGING);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.mainClass()));
        command.addAll(List.of("replica", folder.path().toString(), String.valueOf(id.value()), UNTIL_END_OF_INPUT));
        command.addAll(List.of("--durability", DurabilityName.nameOf(plan.durability())));
        if (plan.hasProbes()) {
            command.addAll(List.of("--http", "0"));
        }
        command.addAll(program.options());
        long logStart = log.toFile().length();
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        return new ReplicaProcess(id, log, logStart, process);
    }

    public long pid() {
        return process.pid();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Only once it has ended. */
    public int exitCode() {
        return process.exitValue();
    }

    /** What this process has printed and logged so far. */
    public String output() throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(logStart);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Waits until it listens at its address. Throws if it ends first. */
    public void awaitListening() throws IOException, InterruptedException {
        while (!output().contains("replica " + id.value() + " listens on")) {
            requireAlive();
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** The most memory that it has used so far. Only Linux tells, and only while the process runs. */
    public OptionalLong peakResidentBytes() {
        try {
            return Files.readAllLines(Path.of("/proc", String.valueOf(pid()), "status")).stream()
                    .filter(line -> line.startsWith("VmHWM:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                    .findFirst();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    /** What it has received and sent since its start; empty if it does not answer. */
    public Optional<ReplicaTraffic> traffic() {
        try {
            return Optional.of(ReplicaTraffic.of(get("metrics")));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** The answer of one of its probes, or of {@code metrics}, whatever its HTTP status. */
    public String get(String path) throws IOException {
        if (!isAlive()) {
            throw new IOException(id + " is not running");
        }
        return get(path, output());
    }

    /** Asks the replica that has printed {@code output}. If it holds several starts, the last one counts. */
    public static String get(String path, String output) throws IOException {
        String endpoint = ENDPOINT.matcher(output)
                .results()
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new IOException("the replica is not answering probes"))
                .group(1);
        HttpURLConnection http =
                (HttpURLConnection) URI.create(endpoint + path).toURL().openConnection(Proxy.NO_PROXY);
        http.setConnectTimeout(ANSWER_MILLIS);
        http.setReadTimeout(ANSWER_MILLIS);
        try (InputStream in = http.getResponseCode() == HttpURLConnection.HTTP_UNAVAILABLE
                ? http.getErrorStream()
                : http.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Throws, with the reason if the log has one, if the process has ended by itself. */
    public void requireAlive() throws IOException {
        if (isAlive()) {
            return;
        }
        List<String> lines = Files.readAllLines(log);
        String last = lines.isEmpty() ? "" : ": " + lines.getLast();
        throw CliException.failure(id + " has ended with exit code " + exitCode() + last);
    }

    /** Writes to its standard input, which {@code kv replica} ignores. */
    public void writeLine(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    /** Kills it at once (SIGKILL), without a chance to say goodbye. */
    public void kill() {
        process.destroyForcibly();
    }

    /**
     * Pauses or resumes it. Its connections stay open meanwhile.
     *
     * @throws IllegalStateException if the process has ended, or this system cannot pause one
     */
    public void pause(boolean isPaused) throws IOException {
        if (!isAlive()) {
            throw new IllegalStateException(id + " is not running"); // Its pid may be another process's by now.
        }
        if (isPaused && !wasPaused.getAndSet(true)) {
            Children.resumeAtEnd(process);
        }
        signal(isPaused ? "STOP" : "CONT", pid());
    }

    /** Uses the shell's own {@code kill}: small systems lack the program. */
    static void signal(String signal, long pid) throws IOException {
        Process kill;
        try {
            kill = new ProcessBuilder("sh", "-c", "kill -s " + signal + " " + pid)
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new IllegalStateException("pausing a process needs a POSIX shell: " + e.getMessage(), e);
        }
        String output = new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (kill.onExit().join().exitValue() != 0) {
            throw new IllegalStateException("cannot send SIG" + signal + " to process " + pid + ": " + output.strip());
        }
    }

    /** Waits until it has ended, after {@link #kill}. */
    public void awaitEnd() throws InterruptedException {
        process.waitFor(KILL_SECONDS, TimeUnit.SECONDS);
    }
}
