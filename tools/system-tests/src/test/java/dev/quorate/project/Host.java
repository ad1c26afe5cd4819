package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs one replica with the commands of a deploy file. A folder stands for the root of its machine or container. */
abstract class Host implements AutoCloseable {
    private static final Pattern PATH =
            Pattern.compile("(?<![\\w/}-])/(data|config|keys|first-start|var/lib/seats)\\b");

    final int number;
    final Path root;
    /** The folder in which the replica's party has its files. */
    final Path party;

    final int httpPort = Ports.next();

    private final Path jar;
    private Daemon daemon;

    Host(int number, Path party, Path jar) {
        this.number = number;
        this.root = party.resolveSibling("host-" + number);
        this.party = party;
        this.jar = jar;
    }

    /** The folder from which the replica runs. */
    abstract Path data();

    /** Gives the replica its files before its first start. */
    void install() throws IOException {
        Files.createDirectories(data());
        give("cluster.yaml");
        give(key());
        for (String once : List.of("replica-" + number + ".new", "usig-" + number)) {
            if (Files.exists(party.resolve(once))) {
                Files.move(party.resolve(once), data().resolve(once));
            }
        }
    }

    /** Does what the engine does before each start, and returns the replica's command. */
    abstract List<String> prepare() throws IOException;

    /** Makes a file of the party's folder available to the replica, at the latest at its next start. */
    void give(String name) throws IOException {
        copy(party.resolve(name), data());
    }

    String key() {
        return "replica-" + number + ".key";
    }

    static void copy(Path file, Path folder) throws IOException {
        Files.copy(
                file,
                Files.createDirectories(folder).resolve(file.getFileName()),
                StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.COPY_ATTRIBUTES);
    }

    /** The command with this host's paths and addresses. */
    ProcessBuilder local(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command.stream()
                .map(word -> PATH.matcher(word).replaceAll(Matcher.quoteReplacement(root.toString()) + "/$1"))
                .map(word -> word.replaceAll("/(app|opt/seats)/seats.jar", Matcher.quoteReplacement(jar.toString())))
                .map(word -> word.replace(
                        "/opt/seats/java.options",
                        Sources.ROOT.resolve("starter/java.options").toString()))
                .map(word -> word.replace("0.0.0.0:17100", "127.0.0.1:" + httpPort))
                .map(word -> word.matches("(/usr/bin/)?java") ? Programs.JAVA : word)
                .toList());
        builder.environment()
                .put("PATH", Path.of(Programs.JAVA).getParent() + File.pathSeparator + System.getenv("PATH"));
        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
        return builder;
    }

    void start() throws IOException, InterruptedException {
        Files.deleteIfExists(Files.createDirectories(root).resolve("log"));
        daemon = Daemon.start(local(prepare()), root.resolve("log"));
    }

    void awaitReady() {
        Patience.eventually().until(() -> {
            assertThat(daemon.isRunning()).as("%s runs: %s", this, log()).isTrue();
            return Daemon.probe(httpPort, "/ready").isPresent();
        });
    }

    /** Sends SIGTERM, starts the replica again, and waits until it is ready. */
    void restart() throws IOException, InterruptedException {
        assertThat(DeployFiles.unit("SuccessExitStatus")).containsExactly("" + daemon.stop());
        start();
        awaitReady();
    }

    int awaitExit() {
        return daemon.awaitExit();
    }

    String log() {
        return Sources.read(root.resolve("log"));
    }

    @Override
    public void close() {
        if (daemon != null) {
            daemon.kill();
        }
    }

    @Override
    public String toString() {
        return getClass().getSimpleName() + " " + number;
    }
}
