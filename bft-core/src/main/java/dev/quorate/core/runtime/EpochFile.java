package dev.quorate.core.runtime;

import dev.quorate.core.ClusterFolder;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.DurableWrite;
import dev.quorate.crypto.PrivateFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files that a {@link ClusterFolder} keeps of each epoch, for good. */
public enum EpochFile {
    /** The configuration. It is trusted, so it lies apart from the history, which parties exchange. */
    CONFIGURATION("yaml"),
    /** The configuration with the votes of the previous epoch's replicas. */
    HANDOVER("handover"),
    /** The change that began the epoch, with the administrators' signatures. */
    CHANGE("change"),
    /** The same for a recovery. Administrators can replace a decision until a replica has carried it out. */
    DECISION("decision");

    private final String extension;

    EpochFile(String extension) {
        this.extension = extension;
    }

    public Path in(ClusterFolder folder, long epoch) {
        Path directory = this == CONFIGURATION ? folder.configurationsDirectory() : folder.historyDirectory();
        return directory.resolve("epoch-" + epoch + "." + extension);
    }

    /** Writes the file, but replaces only a decision. Several processes may do this at once. */
    public void keep(ClusterFolder folder, long epoch, Bytes content) throws IOException {
        Path file = in(folder, epoch);
        Path directory = file.getParent();
        if (Files.isSymbolicLink(directory)) {
            // The folder's owner must not be able to have root write elsewhere.
            throw new IOException(directory + " must be a directory, not a link");
        } else if (!PrivateFiles.exists(directory)) {
            PrivateFiles.giveToFolderOwner(Files.createDirectories(directory));
            PrivateFiles.syncDirectory(folder.path());
        }
        if (this == DECISION || !PrivateFiles.exists(file)) {
            DurableWrite.FOLDER_FILE.replace(file, content.toArray());
        }
    }

    /** The regular files of this kind in a directory, by the number of their epoch. */
    public SortedMap<Long, Path> list(Path directory) throws IOException {
        Pattern names = Pattern.compile("epoch-(0|[1-9][0-9]{0,9})\\." + extension);
        SortedMap<Long, Path> found = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, Files::isRegularFile)) {
            for (Path file : files) {
                Matcher name = names.matcher(file.getFileName().toString());
                if (name.matches()) {
                    found.put(Long.valueOf(name.group(1)), file);
                }
            }
        }
        return found;
    }
}
