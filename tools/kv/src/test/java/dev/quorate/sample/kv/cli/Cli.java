package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Runs {@code kv}: in this process where that makes no difference, else in one of its own. */
final class Cli {
    /** The commands that wait for a cluster, by default for no more than seconds. */
    private static final Set<String> WITH_TIMEOUT =
            Set.of("put", "get", "delete", "cas", "scan", "size", "status", "workload", "bench", "migrate", "watch");

    private Cli() {}

    /** How a command ended, and what it printed. */
    record Ended(int exitCode, String out, String err) {}

    /** Runs a command in this process. */
    static Ended run(String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Main.run(
                new PrintWriter(out, true),
                new PrintWriter(err, true),
                patient(args).toArray(String[]::new));
        return new Ended(exitCode, out.toString(), err.toString());
    }

    /** Gives a command the tests' time limit, unless the test has chosen one. */
    private static List<String> patient(String... args) {
        List<String> all = new ArrayList<>(List.of(args));
        if (args.length > 0 && WITH_TIMEOUT.contains(args[0]) && !all.contains("--timeout")) {
            all.addAll(
                    all.contains("--") ? all.indexOf("--") : all.size(),
                    List.of("--timeout", String.valueOf(Patience.LIMIT.toSeconds())));
        }
        return all;
    }

    /**
     * Runs a command that works for a given time. If it succeeds but the machine was too slow for {@code isEnough}, runs
     * it again for twice as long.
     */
    static Timed runLongEnough(double seconds, Predicate<Ended> isEnough, String... args) {
        List<String> all = new ArrayList<>(List.of(args));
        all.addAll(List.of("--seconds", String.valueOf(seconds)));
        Ended ended = run(all.toArray(String[]::new));
        assertThat(ended.exitCode()).as(ended.out() + ended.err()).isZero();
        if (isEnough.test(ended) || seconds >= Patience.LIMIT.toSeconds()) {
            return new Timed(seconds, ended.out(), ended.err());
        }
        return runLongEnough(2 * seconds, isEnough, args);
    }

    /** What a command printed that worked for so many seconds. */
    record Timed(double seconds, String out, String err) {}

    /** Whether a benchmark has completed requests in each of its runs, and so has all figures in its JSON. */
    static boolean hasMeasured(Ended bench) {
        return !bench.out()
                .matches("(?s).*\"(completed|requestsPerSecond|requestsPerBatch)\": ?(0(\\.0*)?|null)[,}].*");
    }

    /** Runs a command that shows or changes a cluster, as one of its clients. DIR is left out of the words. */
    static Ended change(LocalCluster cluster, int client, String... words) {
        List<String> args = new ArrayList<>(List.of(words));
        args.add(
                words[0].equals("protocol") ? 1 : 2,
                cluster.folder().path().toString()); // The others have subcommands.
        args.addAll(List.of("--client", String.valueOf(client)));
        return run(args.toArray(String[]::new));
    }

    /** Starts a command as a process, with its standard error among its output. */
    static Process start(String... args) throws IOException {
        return start(Map.of(), args);
    }

    /** The command that runs the {@code kv} on a class path. The caller adds the arguments. */
    static List<String> java(String classPath) {
        List<String> options = new ArrayList<>(ReplicaProcess.SCRIPT_OPTIONS);
        options.addAll(ReplicaProcess.QUICK_START);
        options.add("-Xlog:disable"); // Java's own warnings would be among what the tests read.
        return Programs.java(classPath, Main.class.getName(), options).command();
    }

    private static Process start(Map<String, String> environment, String... args) throws IOException {
        List<String> command = java(System.getProperty("java.class.path"));
        command.addAll(patient(args));
        if (args.length > 0 && args[0].equals("replica") && !command.contains("--http")) {
            command.add("--http=0"); // As it is deployed.
        }
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        return builder.start();
    }

    /** Runs a command as a process to its end. */
    static Ended runProcess(String... args) throws IOException, InterruptedException {
        return runProcess(Map.of(), args);
    }

    /** The same with more environment variables. */
    static Ended runProcess(Map<String, String> environment, String... args) throws IOException, InterruptedException {
        Process process = start(environment, args);
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), out, "");
    }

    /** Starts replica 0, stops it as soon as it listens, and returns what it said. */
    static String startAndStop(Path folder, String... options) throws IOException, InterruptedException {
        String[] args = Stream.concat(Stream.of("replica", folder.toString(), "0"), Stream.of(options))
                .toArray(String[]::new);
        Process replica = start(args);
        StringBuilder out = new StringBuilder();
        for (String line = replica.inputReader().readLine();
                line != null;
                line = replica.inputReader().readLine()) {
            out.append(line).append('\n');
            if (line.startsWith("replica 0 listens on")) {
                replica.toHandle().destroy(); // Unlike the process's own method, it leaves the rest of the output.
            }
        }
        assertThat(replica.waitFor()).as(out.toString()).isZero();
        return out.toString();
    }
}
