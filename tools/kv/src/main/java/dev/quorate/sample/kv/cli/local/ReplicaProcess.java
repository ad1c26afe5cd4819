package dev.quorate.sample.kv.cli.local;

import dev.quorate.core.ReplicaId;
import dev.quorate.operator.cli.DurabilityName;
import dev.quorate.operator.cli.EndOfInput;
import dev.quorate.operator.trial.ChildProcess;
import dev.quorate.operator.trial.OwnProgram;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A replica of a {@link LocalCluster}, which can be paused and measured. */
public final class ReplicaProcess extends ChildProcess {
    record Program(String mainClass, List<String> options) {
        static final Program KV = new Program(KV_MAIN, List.of());
    }

    /** Named, not referenced: the commands depend on this package, not the reverse. */
    public static final String KV_MAIN = "dev.quorate.sample.kv.cli.Main";

    private static final int ANSWER_MILLIS = 5_000;
    private static final Pattern ENDPOINT = Pattern.compile("(?m)^probes and metrics are at (\\S+/)$");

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
    private final AtomicBoolean wasPaused = new AtomicBoolean();

    private ReplicaProcess(ReplicaId id, List<String> command, Path log) throws IOException {
        super("replica " + id.value(), command, log);
        this.id = id;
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
        List<String> options = Stream.of(SCRIPT_OPTIONS, plan.javaOptions(), LOGGING)
                .flatMap(List::stream)
                .toList();
        command.addAll(OwnProgram.java(options, program.mainClass()));
        command.addAll(List.of("replica", folder.path().toString(), String.valueOf(id.value()), EndOfInput.OPTION));
        command.addAll(List.of("--durability", DurabilityName.nameOf(plan.durability())));
        if (plan.hasProbes()) {
            command.addAll(List.of("--http", "0"));
        }
        command.addAll(program.options());
        return new ReplicaProcess(id, command, log);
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
            Children.resumeAtEnd(handle());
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
}
