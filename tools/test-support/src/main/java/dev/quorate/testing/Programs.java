package dev.quorate.testing;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/** Finds and runs other programs. */
public final class Programs {
    /** The launcher of the JDK that runs this test. */
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private Programs() {}

    /** Returns a program's path, or skips the test and names the packages to install. */
    public static String find(String name, String packages) {
        Optional<Path> found = onPath(name);
        Assumptions.assumeTrue(found.isPresent(), name + " is not installed: install " + packages);
        return found.orElseThrow().toString();
    }

    /** Skips the test unless the program is on the path. */
    public static void assumeInstalled(String name) {
        Assumptions.assumeTrue(onPath(name).isPresent(), name + " is not installed");
    }

    private static Optional<Path> onPath(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** The command that runs a class on this test's class path, in a JVM with only these options. */
    public static ProcessBuilder java(Class<?> main, List<String> options, String... arguments) {
        return java(System.getProperty("java.class.path"), main.getName(), options, arguments);
    }

    /** The command that runs a class on another class path, in a JVM with only these options. */
    public static ProcessBuilder java(String classPath, String main, List<String> options, String... arguments) {
        List<String> words = new ArrayList<>(List.of(JAVA));
        words.addAll(options);
        words.addAll(List.of("-cp", classPath, main));
        words.addAll(List.of(arguments));
        return new ProcessBuilder(words);
    }

    /**
     * Runs a program with an empty input, and returns all that it prints, without the white space around it.
     *
     * @throws IOException if it fails, or if this thread is interrupted while it waits for the exit
     */
    public static String run(ProcessBuilder command) throws IOException {
        Process child = command.redirectErrorStream(true).start();
        try {
            child.getOutputStream().close();
            String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (child.waitFor() != 0) {
                throw new IOException(
                        command.command() + " failed with exit code " + child.exitValue() + ": " + output);
            }
            return output.strip();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(command.command() + " was interrupted", e);
        } finally {
            child.destroyForcibly();
        }
    }

    /** Runs a tool of the JDK, such as {@code javac}, in this process. It has to succeed. */
    public static void tool(String name, List<String> arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int status = ToolProvider.findFirst(name).orElseThrow().run(writer, writer, arguments.toArray(String[]::new));
        Assertions.assertEquals(0, status, () -> name + ": " + output);
    }

    /** The jars and folders from which this test loads its classes. */
    public static List<Path> classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath())
                .toList();
    }

    /** All files below a folder. */
    public static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
