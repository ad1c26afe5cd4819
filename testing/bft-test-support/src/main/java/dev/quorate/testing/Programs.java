package dev.quorate.testing;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Finds and runs other programs. */
public final class Programs {
    private Programs() {}

    /** Returns a program's path, or skips the test and names the packages to install. */
    public static String find(String name, String packages) {
        Optional<Path> found = Stream.of(
                        System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
        Assumptions.assumeTrue(found.isPresent(), name + " is not installed: install " + packages);
        return found.orElseThrow().toString();
    }

    /** Returns all that a program prints, or throws if it fails. */
    public static String run(ProcessBuilder command) throws IOException {
        Process child = command.redirectErrorStream(true).start();
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (child.onExit().join().exitValue() != 0) {
            throw new IOException(command.command() + " failed: " + output);
        }
        return output;
    }
}
