package dev.quorate.testing;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Finds the programs that fixtures run. */
final class Programs {
    private Programs() {}

    /** Returns a program's path, or skips the test and names the packages to install. */
    static String find(String name, String packages) {
        Optional<Path> found = Stream.of(
                        System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
        Assumptions.assumeTrue(found.isPresent(), name + " is not installed: install " + packages);
        return found.orElseThrow().toString();
    }
}
