package dev.quorate.project.soak;

import dev.quorate.core.ClusterFolder;
import dev.quorate.junit.ports.Ports;
import dev.quorate.project.Daemon;
import dev.quorate.project.EditedClass;
import dev.quorate.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The process of a replica or gateway, in a directory that no other member reads. */
final class Member {
    private static final int EXIT_ON_SIGTERM = 143;
    private static final List<String> JAVA_OPTIONS = List.of(
            "-Xmx384m",
            "-Xmn16m",
            "-XX:+UseSerialGC",
            "-XX:MarkSweepAlwaysCompactCount=1", // Otherwise some garbage counts as live.
            "-XX:TieredStopAtLevel=1",
            "-XX:ActiveProcessorCount=4",
            "--enable-native-access=ALL-UNNAMED",
            "-Dio.netty.leakDetection.level=paranoid",
            "-Dio.netty.leakDetection.targetRecords=0");

    private final Path home;
    private final int httpPort = Ports.next();
    private final List<String> command;
    private volatile Daemon daemon;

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
        daemon = Daemon.start(new ProcessBuilder(command).directory(home.toFile()), log());
    }

    /** Its latest run. */
    Daemon daemon() {
        return daemon;
    }

    void kill() {
        if (daemon != null) {
            daemon.kill();
        }
    }

    void stop(Findings findings) {
        int exitCode = daemon.stop();
        findings.require(exitCode == 0 || exitCode == EXIT_ON_SIGTERM, this + " does not stop cleanly", exitCode);
    }

    void logFootprint() throws IOException {
        daemon.process().getOutputStream().write(0);
        daemon.process().getOutputStream().flush();
    }

    HttpRequest.Builder request(String path) {
        return Daemon.request(httpPort, path);
    }

    Optional<String> probe(String path) throws InterruptedException {
        return Daemon.probe(httpPort, path);
    }

    @Override
    public String toString() {
        return home.getFileName().toString();
    }
}
