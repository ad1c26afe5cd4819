package dev.quorate.project.story;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Versions;
import dev.quorate.project.Daemon;
import dev.quorate.project.EditedClass;
import dev.quorate.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One party's machine: its files, the build of {@link Shop} that is installed, and its processes. */
final class Machine implements AutoCloseable {
    /**
     * A build of the program.
     *
     * @param before classes that replace those of this release
     */
    record Build(Optional<Path> before, boolean inCents) {
        /** Plays the previous release: this one, compiled to know only the level before its newest. */
        static Build previous(Path classes) throws IOException {
            EditedClass.compile(
                    Versions.class.getName(),
                    "NEWEST_LEVEL = \\d+",
                    "NEWEST_LEVEL = " + Versions.oldestLevel(),
                    classes);
            return new Build(Optional.of(classes), false);
        }
    }

    final String name;
    final Path disk;
    private final List<String> enter;
    private final List<Daemon> daemons = new ArrayList<>();
    private Build build;
    private Daemon replica;

    Machine(String name, Path parent, List<String> enter, Build build) throws IOException {
        this.name = name;
        this.disk = Files.createDirectory(parent.resolve(name));
        this.enter = enter;
        this.build = build;
    }

    void install(Build next) {
        build = next;
    }

    /** Starts a command in the background, with its output in a file beside the disk. */
    Daemon start(Path output, String arguments) throws IOException {
        return start(output, Shop.class, arguments);
    }

    Daemon start(Path output, Class<?> program, String arguments) throws IOException {
        String classPath =
                build.before().map(first -> first + File.pathSeparator).orElse("") + EditedClass.CLASS_PATH;
        List<String> options = List.of(
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-D" + Shop.IN_CENTS + "=" + build.inCents());
        ProcessBuilder command = Programs.java(classPath, program.getName(), options, arguments.split(" ", -1));
        command.command().addAll(0, enter);
        daemons.add(Daemon.start(command.directory(disk.toFile()), output));
        return daemons.getLast();
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(String arguments) throws IOException, InterruptedException {
        return run(0, arguments);
    }

    String run(int exitCode, String arguments) throws IOException, InterruptedException {
        Path output = Files.createTempFile(disk.getParent(), name, ".out");
        int ended = start(output, arguments).process().waitFor();
        String printed = Files.readString(output);
        assertThat(ended).as("%s: shop %s%n%s", name, arguments, printed).isEqualTo(exitCode);
        return printed;
    }

    Path log() {
        return disk.resolveSibling(name + ".log");
    }

    Daemon startReplica(String home, String fingerprint) throws IOException {
        replica = start(log(), "replica " + home + " --http 0 --fingerprint " + fingerprint);
        return replica;
    }

    /** Sends SIGTERM, and waits. */
    void stopReplica() {
        assertThat(replica.isRunning()).as("the replica of %s runs", name).isTrue();
        replica.stop();
    }

    /** Copies a file to another party, under another name there. */
    void send(String file, Machine to, String as) throws IOException {
        Files.copy(disk.resolve(file), to.disk.resolve(as), StandardCopyOption.REPLACE_EXISTING);
    }

    void wipe() throws IOException {
        try (Stream<Path> files = Files.walk(disk)) {
            for (Path file : files.skip(1).sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Kills all its processes. */
    @Override
    public void close() {
        daemons.forEach(daemon -> daemon.process().destroyForcibly());
        daemons.forEach(Daemon::kill);
    }
}
