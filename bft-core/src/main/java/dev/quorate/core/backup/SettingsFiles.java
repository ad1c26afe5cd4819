package dev.quorate.core.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.ConfigException;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The service's settings in a cluster directory: the {@code .properties} files that {@code settings.list} names, one on each line.
 * Other files may be private. Until the list is written, all count as settings, but only those of known purpose enter a backup.
 */
public record SettingsFiles(Path folder) {
    private static final int MAX_BYTES = 1 << 20;

    /** Settings that may configure a service, but not enter a backup. Programs use one method to read them for both purposes. */
    @SuppressWarnings("serial") // It is never serialised.
    private static final class Doubtful extends TreeMap<String, Bytes> {
        private final String reason;

        Doubtful(SortedMap<String, Bytes> files, String reason) {
            super(files);
            this.reason = reason;
        }
    }

    public Path list() {
        return folder.resolve("settings.list");
    }

    /** Lists the files that are there now, unless the directory has its list. */
    public void record() throws IOException {
        if (!PrivateFiles.exists(list())) {
            DurableWrite.FOLDER_FILE.replace(
                    list(), present().stream().map(name -> name + "\n").collect(Collectors.joining()));
        }
    }

    /** Returns the names of the settings that are there, in order. */
    public List<String> names() throws IOException {
        List<String> present = present();
        return present.stream().filter(listed().orElse(present)::contains).toList();
    }

    /** Returns each file's text in UTF-8, by name. */
    public SortedMap<String, Bytes> read() throws IOException {
        SortedMap<String, Bytes> files = read(names());
        Optional<String> doubt = doubt(List.of());
        return doubt.isPresent() ? new Doubtful(files, doubt.get()) : files;
    }

    private SortedMap<String, Bytes> read(List<String> names) throws IOException {
        SortedMap<String, Bytes> files = new TreeMap<>();
        for (String name : names) {
            files.put(
                    name,
                    Bytes.wrap(TextFiles.read(folder.resolve(name), MAX_BYTES).getBytes(UTF_8)));
        }
        return files;
    }

    /**
     * Reads the settings to pass them on, in a backup or to a restored cluster.
     *
     * @param ofService the files that the service is known to read, which count even if they are not listed
     * @param inBackups the files that the backups being restored hold with the same text, which count in a directory without a list
     * @throws ConfigException if any other file is listed but missing, or of unknown purpose
     */
    public SortedMap<String, Bytes> readCertain(Collection<String> ofService, Collection<String> inBackups)
            throws IOException {
        Optional<String> doubt =
                doubt(Stream.concat(ofService.stream(), inBackups.stream()).toList());
        if (doubt.isPresent()) {
            throw new ConfigException(doubt.get());
        }
        return read(Stream.concat(names().stream(), present().stream().filter(ofService::contains))
                .toList());
    }

    /** Throws if {@link #read} has returned these files where {@link #readCertain} refuses. */
    static void requireCertain(Map<String, Bytes> files) {
        if (files instanceof Doubtful doubtful) {
            throw new ConfigException(doubtful.reason);
        }
    }

    private Optional<String> doubt(Collection<String> known) throws IOException {
        List<String> present = present();
        Optional<List<String>> listed = listed();
        if (listed.isPresent()) {
            return listed.get().stream()
                    .filter(name -> !present.contains(name) && !known.contains(name))
                    .findFirst()
                    .map(name -> list() + " names " + name
                            + ", but there is no such .properties file: copy it from a replica, or correct the list");
        }
        List<String> unknown =
                present.stream().filter(name -> !known.contains(name)).toList();
        return unknown.isEmpty()
                ? Optional.empty()
                : Optional.of("cannot tell whether " + String.join(" and ", unknown)
                        + " may be shared with other parties: create " + list()
                        + " with the name of each of the service's settings files on a line, or empty if it has none");
    }

    private Optional<List<String>> listed() throws IOException {
        return PrivateFiles.exists(list())
                ? Optional.of(TextFiles.read(list(), MAX_BYTES)
                        .lines()
                        .filter(line -> !line.isBlank())
                        .map(String::strip)
                        .toList())
                : Optional.empty();
    }

    private List<String> present() throws IOException {
        if (!Files.exists(folder)) {
            return List.of();
        }
        return PrivateFiles.list(folder).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.toLowerCase(Locale.ROOT).endsWith(".properties") && !name.startsWith("."))
                .sorted()
                .toList();
    }
}
