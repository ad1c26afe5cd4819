package dev.quorate.project;

import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** One run of a program in the background. */
public record Daemon(Process process) {
    public static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    /** Adds all its output to a log. */
    public static Daemon start(ProcessBuilder command, Path log) throws IOException {
        return new Daemon(command.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start());
    }

    public static HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    /** Empty unless the program at this local port answers with status 200. */
    public static Optional<String> probe(int port, String path) throws InterruptedException {
        try {
            HttpResponse<String> answer =
                    HTTP.send(request(port, path).timeout(PROBE_TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
            return Optional.of(answer.body()).filter(_ -> answer.statusCode() == 200);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    public boolean isRunning() {
        return process.isAlive();
    }

    /** Sends SIGTERM, and returns the exit code. {@link Process#destroy} would also close the input, on which some programs halt. */
    public int stop() {
        process.toHandle().destroy();
        return awaitExit();
    }

    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    public int awaitExit() {
        Patience.eventually().alias(process + " exits").until(() -> !isRunning());
        return process.exitValue();
    }

    public void pause(long millis) throws IOException, InterruptedException {
        Programs.run(new ProcessBuilder("sh", "-c", "kill -STOP " + process.pid()));
        Thread.sleep(millis);
        Programs.run(new ProcessBuilder("sh", "-c", "kill -CONT " + process.pid()));
    }
}
