package dev.quorate.crypto.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * An attempt to fill a directory with the files of a new cluster or party. It claims each file before creating it. If its process
 * dies, the next attempt in that directory deletes the claimed files, so the command can be retried. Not thread-safe. For
 * internal use only.
 *
 * <p>Nothing is deleted once the directory has gained any other file, such as a store, because somebody may rely on the keys
 * then.
 */
public final class FolderAttempt implements Closeable {
    private static final String SUFFIX = ".unfinished";
    private static final String FOUND = "found";
    private static final String CLAIMED = "claimed";

    /** The root of a new file system has it. */
    private static final String LOST_AND_FOUND = "lost+found";

    private final Path folder;
    private final Scratch scratch;
    private final Set<String> claimed = new TreeSet<>();

    /** Creates the directory if it is missing, and undoes interrupted attempts. */
    public FolderAttempt(Path folder, FileAttribute<?>... ofNewFolder) throws IOException {
        this.folder = folder;

        PrivateFiles.createDirectory(folder, ofNewFolder);
        // A hidden name would outlive "rm -r folder/*", and claim the files that are put there later.
        scratch = Scratch.in(folder, "attempt.", SUFFIX, abandoned -> undo(folder, abandoned));
    }

    /** Returns whether the directory holds neither files nor another attempt. */
    public boolean isAlone() throws IOException {
        return Scratch.list(folder).stream()
                .allMatch(file ->
                        file.equals(scratch.path()) || file.endsWith(LOST_AND_FOUND) || isGitignore(name(file)));
    }

    /** It outlives "rm -r folder/*", and nobody relies on keys because of it. */
    private static boolean isGitignore(String name) {
        return DurableWrite.finalName(name).equals(KeyFiles.GITIGNORE);
    }

    /** Claims those of the given directory entries that do not exist yet. */
    public void claim(Stream<Path> files) throws IOException {
        claimContents(files.filter(file -> Files.notExists(file, LinkOption.NOFOLLOW_LINKS)));
    }

    /**
     * Claims the current and future contents of the given subdirectories. The subdirectories themselves stay, because they may be
     * mount points.
     */
    public void claimContents(Stream<Path> directories) throws IOException {
        if (claimed.isEmpty()) {
            write(FOUND, Scratch.list(folder).stream().map(FolderAttempt::name).toList());
        }
        directories.map(FolderAttempt::name).forEach(claimed::add);
        write(CLAIMED, claimed);
    }

    private static void undo(Path folder, Path attempt) throws IOException {
        if (!Files.exists(attempt.resolve(CLAIMED))) {
            return;
        }
        Set<String> found = read(attempt.resolve(FOUND));
        Set<String> claimed = read(attempt.resolve(CLAIMED));
        List<String> names = Scratch.list(folder).stream()
                .map(FolderAttempt::name)
                .filter(name -> !name.endsWith(SUFFIX) && !isGitignore(name))
                .toList();

        List<String> own = names.stream()
                .filter(name -> claimed.contains(name)
                        || (!found.contains(name) && claimed.contains(DurableWrite.finalName(name))))
                .toList();
        if (!names.stream().allMatch(name -> found.contains(name) || own.contains(name) || name.endsWith(".partial"))) {
            return;
        }
        for (String name : own) {
            Path entry = folder.resolve(name);
            if (!found.contains(name)) {
                Scratch.deleteTree(entry);
            } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                empty(entry);
            }
        }
    }

    private static void empty(Path directory) throws IOException {
        for (Path file : Scratch.list(directory)) {
            if (!file.endsWith(LOST_AND_FOUND)) {
                Scratch.deleteTree(file);
            }
        }
    }

    /** No name contains a slash. */
    private void write(String list, Collection<String> names) throws IOException {
        PrivateFiles.replace(
                scratch.path().resolve(list), String.join("/", names).getBytes(StandardCharsets.UTF_8));
    }

    private static Set<String> read(Path list) throws IOException {
        return new TreeSet<>(List.of(Files.readString(list).split("/", -1)));
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }

    /** Gives up the claims, durably: a power failure must not turn a finished attempt into an interrupted one. */
    @Override
    public void close() throws IOException {
        try (scratch) {
            Files.deleteIfExists(scratch.path().resolve(CLAIMED));
        }
        PrivateFiles.syncDirectory(folder.toAbsolutePath());
    }
}
