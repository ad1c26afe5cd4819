package dev.quorate.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Lets the modules of {@code mvn verify -Plong} take turns. Maven builds two modules at once, and a profile cannot change
 * that. So each test JVM locks the file that the profile names, until it exits.
 */
public final class OneModuleAtATime implements LauncherSessionListener {
    private static FileLock lock;

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        String file = System.getProperty("quorate.test.lock");
        if (file != null) {
            acquire(Path.of(file));
        }
    }

    private static synchronized void acquire(Path file) {
        try {
            if (lock == null) {
                Files.createDirectories(file.getParent());
                lock = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                        .lock();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
