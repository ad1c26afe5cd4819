package dev.quorate.project.soak;

import dev.quorate.core.ClusterFolder;
import dev.quorate.junit.ports.Ports;
import dev.quorate.project.EditedClass;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The process of a replica or gateway, in a directory that no other member reads. */
final class Member {
    static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final int EXIT_ON_SIGTERM = 143;
    private static final List<String> JAVA_OPTIONS = List.of(
            "-Xmx384m",
            "-Xmn16m",
            "-XX:+UseSerialGC",
            "-XX:MarkSweepAlwaysCompactCount=1", // Otherwise some garbage counts as live.
            "-XX:TieredStopAtLevel=1",
            "-XX:ActiveProcessorCount=4",
            "--enable-native-access=ALL-UNNAMED",
            "-DKV_LOG=INFO",
            "-Dio.netty.leakDetection.level=paranoid",
            "-Dio.netty.leakDetection.targetRecords=0");

    private final Path home;
    private final int httpPort = Ports.next();
    private final List<String> command;
    private volatile Process process;

    /** @param planted classes that replace those of this release */
    Member(Path home, Path planted, String... arguments) {
        this.home = home;
        List<String> options = new ArrayList<>(JAVA_OPTIONS);
        options.add("-D" + Footprints.HOME + "=" + home);
        String classPath = planted + File.pathSeparator + EditedClass.CLASS_PATH;
        command = Programs.java(classPath, BankProgram.class.getName(), options, arguments)
                .command();
        command.addAll(List.of(home.toString(), "--http", String.valueOf(httpPort)));
    }

    Path home() {
        return home;
    }

    ClusterFolder folder() {
        return new ClusterFolder(home);
    }

    /** The output of all its runs. */
    Path log() {
        return home.resolveSibling(this + ".log");
    }

    void start() throws IOException {
        process = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /** Sends SIGTERM. {@link Process#destroy} would also close the input, on which the program halts. */
    void stop(Findings findings) throws InterruptedException {
        process.toHandle().destroy();
        int exitCode = awaitExit();
        findings.require(exitCode == 0 || exitCode == EXIT_ON_SIGTERM, this + " does not stop cleanly", exitCode);
    }

    int awaitExit() throws InterruptedException {
        Patience.eventually().alias(this + " exits").until(() -> !process.isAlive());
        return process.waitFor();
    }

    void pause(long millis) throws IOException, InterruptedException {
        Programs.run(new ProcessBuilder("sh", "-c", "kill -STOP " + process.pid()));
        Thread.sleep(millis);
        Programs.run(new ProcessBuilder("sh", "-c", "kill -CONT " + process.pid()));
    }

    boolean isRunning() {
        return process.isAlive();
    }

    void logFootprint() throws IOException {
        process.getOutputStream().write(0);
        process.getOutputStream().flush();
    }

    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path));
    }

    /** Empty unless the member answers with status 200. */
    Optional<String> probe(String path) throws InterruptedException {
        try {
            HttpResponse<String> answer =
                    HTTP.send(request(path).timeout(PROBE_TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
            return Optional.of(answer.body()).filter(body -> answer.statusCode() == 200);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return home.getFileName().toString();
    }
}
