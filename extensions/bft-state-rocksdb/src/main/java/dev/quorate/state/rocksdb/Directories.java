package dev.quorate.state.rocksdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Lists the directories of databases. */
final class Directories {
    static final String TABLE = ".sst";
    static final String WAL = ".log";

    /** A number has at least six digits. */
    static final Comparator<Path> BY_NUMBER =
            Comparator.<Path>comparingInt(file -> file.toString().length()).thenComparing(Comparator.naturalOrder());

    private Directories() {}

    /** The files whose names end in {@code suffix}, the highest number first. */
    static List<Path> list(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted(BY_NUMBER.reversed())
                    .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
