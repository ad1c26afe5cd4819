package dev.quorate.benchmark.compare;

import dev.quorate.core.Protocol;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.sample.kv.load.LoadLoop;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Starts a {@link CostWorker} on a build's class path, and sends it commands. Its {@link Workspace} ends it. */
final class WorkerProcess implements Lockstep.Side {
    /** The prefixes of a worker's replies. Other lines are its log. */
    static final String ANSWER = "answer:";

    static final String FAILURE = "failure:";

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final ExecutorService reader = Executors.newSingleThreadExecutor();
    private final Build build;
    private final Process process;

    /** Returns when the replicas listen. The {@code javaOptions} apply to them and to the clients. */
    WorkerProcess(Workspace workspace, Build build, Protocol protocol, List<String> javaOptions)
            throws IOException, InterruptedException {
        this.build = build;
        Path folder = workspace.newFolder();
        List<String> options = new ArrayList<>(javaOptions);
        // A killed JVM must leave no files outside the workspace.
        options.addAll(List.of("-Djava.io.tmpdir=" + folder, "-XX:+PerfDisableSharedMem"));
        Path agent = folder.resolve("agent.jar");
        writeEmptyJar(agent, "Premain-Class", AllocationAgent.class.getName());

        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of("@" + build.javaOptions(), "-XX:+UseSerialGC", "-Xmn64m", "-XX:+UseTransparentHugePages"));
        command.addAll(options);
        command.add("-cp");
        command.add(String.join(
                File.pathSeparator,
                build.checkout().resolve(Build.JAR).toString(),
                classesOf(CostWorker.class, folder),
                classesOf(LoadLoop.class, folder)));
        command.addAll(List.of(CostWorker.class.getName(), protocol.name(), agent.toString()));
        command.addAll(options);
        process = workspace.start(new ProcessBuilder(command));
        awaitAnswer();
    }

    static void writeEmptyJar(Path jar, String attribute, String value) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue(attribute, value);
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }

    /** A jar is copied away from the libraries in its manifest, which would otherwise leak into the measured build. */
    private static String classesOf(Class<?> own, Path folder) throws IOException {
        Path classes = Path.of(URI.create(
                own.getProtectionDomain().getCodeSource().getLocation().toString()));
        return (Files.isDirectory(classes) ? classes : Files.copy(classes, folder.resolve(classes.getFileName())))
                .toString();
    }

    /** Adds clients until there are {@code count}. */
    void connect(int count) throws InterruptedException {
        ask(CostWorker.CONNECT + " " + count);
    }

    @Override
    public void write(Load load, int count) throws InterruptedException {
        ask(load + " " + count);
    }

    @Override
    public Lockstep.Cost endRound() throws InterruptedException {
        String[] words = ask(CostWorker.END_ROUND).split(" ", 2);
        return new Lockstep.Cost(Double.parseDouble(words[0]) / 1e3, Double.parseDouble(words[1]));
    }

    private String ask(String command) throws InterruptedException {
        // PrintWriter ignores a broken pipe, and the missing answer explains it.
        new PrintWriter(process.outputWriter(), true).println(command);
        return awaitAnswer();
    }

    private String awaitAnswer() throws InterruptedException {
        try {
            return reader.submit(this::readAnswer).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw CliException.failure(
                    "cannot measure " + build.name() + ": " + e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw CliException.failure(
                    build.name() + " has not answered for " + Seconds.show(TIMEOUT)
                            + ": try again on a quieter machine",
                    e);
        }
    }

    private String readAnswer() throws IOException {
        BufferedReader in = process.inputReader();
        String last = "no output";
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            if (line.startsWith(ANSWER)) {
                return line.substring(ANSWER.length());
            } else if (line.startsWith(FAILURE)) {
                throw new IOException(line.substring(FAILURE.length()));
            }
            last = line;
        }
        throw new IOException("its clients' JVM has ended (" + last + "); check that build with: kv demo");
    }
}
