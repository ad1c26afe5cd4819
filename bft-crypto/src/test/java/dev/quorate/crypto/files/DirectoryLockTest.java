package dev.quorate.crypto.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryLockTest {
    @TempDir
    private Path directory;

    @Test
    void onlyOneHasIt() throws IOException {
        Path alias = Files.createSymbolicLink(directory.resolve("alias"), directory);
        DirectoryLock lock = take(directory, "lock");
        assertInUse(directory);
        assertInUse(alias);
        take(directory, "another").close();
        lock.close();
        take(alias, "lock").close();
    }

    @Test
    void givingItBackTwiceDoesNotTakeItFromSomebodyElse() throws IOException {
        DirectoryLock first = take(directory, "lock");
        first.close();
        DirectoryLock second = take(directory, "lock");
        first.close();
        assertInUse(directory);
        second.close();
    }

    @Test
    void aDirectoryThatIsNotThereLeavesNothingBehind() throws IOException {
        Path later = directory.resolve("later");
        assertThatThrownBy(() -> take(later, "lock")).isInstanceOf(IOException.class);
        Files.createDirectory(later);
        take(later, "lock").close();
    }

    /**
     * Two versions of a web application run in one server, each with its own copy of this class. The second one was told
     * nothing that it understood, and its attempt gave up the lock of the first.
     */
    @Test
    void anotherCopyOfThisClassIsRefused() throws Exception {
        URL[] classes = {
            DirectoryLock.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (DirectoryLock lock = take(directory, "lock");
                URLClassLoader other = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
            assertThat(lock).isNotNull();
            Method take = other.loadClass(DirectoryLock.class.getName())
                    .getMethod("take", Path.class, String.class, Function.class);
            Function<String, IOException> inUse = who -> new IOException(who + " has it");
            assertThatThrownBy(() -> take.invoke(null, directory, "lock", inUse))
                    .cause()
                    .hasMessage("this process has it");
        }
    }

    private static void assertInUse(Path directory) {
        assertThatThrownBy(() -> take(directory, "lock")).hasMessage("this process has it");
    }

    private static DirectoryLock take(Path directory, String name) throws IOException {
        return DirectoryLock.take(directory, name, who -> new IOException(who + " has it"));
    }
}
