package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files that a {@link ClusterFolder} keeps permanently for each epoch. */
public enum EpochFile {
    /** The configuration. Because it is trusted, it is stored separately from the history, which parties exchange. */
    CONFIGURATION("yaml"),
    /** The configuration with the votes of the previous epoch's replicas. */
    HANDOVER("handover"),
    /** The messages with which replicas lead a member from the previous epoch to this one. */
    FRAMES("frames"),
    /** The reconfiguration that began the epoch, with the administrators' signatures. */
    CHANGE("change"),
    /** The signed decision for a recovery. Administrators can replace it until a replica has carried it out. */
    DECISION("decision");

    private final String extension;

    EpochFile(String extension) {
        this.extension = extension;
    }

    public Path in(ClusterFolder folder, long epoch) {
        Path directory = this == CONFIGURATION ? folder.configurationsDirectory() : folder.historyDirectory();
        return directory.resolve("epoch-" + epoch + "." + extension);
    }

    /**
     * Writes the file unless it exists; only a decision is overwritten. Several processes may call this concurrently.
     */
    public void keep(ClusterFolder folder, long epoch, Bytes content) throws IOException {
        Path file = in(folder, epoch);
        Path directory = file.getParent();
        if (Files.isSymbolicLink(directory)) {
            // The cluster directory's owner must not be able to make root write elsewhere.
            throw new IOException(directory + " must be a directory, not a link");
        } else if (!PrivateFiles.exists(directory)) {
            PrivateFiles.giveToFolderOwner(Files.createDirectories(directory));
            PrivateFiles.syncDirectory(folder.path());
        }
        if (this == DECISION || !PrivateFiles.exists(file)) {
            DurableWrite.FOLDER_FILE.replace(file, content.toArray());
        }
    }

    /** Returns a cluster directory's copies of configurations, the oldest first. */
    public static List<Path> configurationsIn(ClusterFolder folder) throws IOException {
        Path directory = folder.configurationsDirectory();
        return PrivateFiles.exists(directory)
                ? List.copyOf(CONFIGURATION.list(directory).values())
                : List.of();
    }

    /** Loads the directory's copies of its own cluster's configurations, the oldest first, and then its {@code cluster.yaml}. */
    public static List<ClusterConfig> allConfigurations(ClusterFolder folder) throws IOException {
        ClusterConfig current = folder.config();
        List<ClusterConfig> all = new ArrayList<>();
        for (Path file : configurationsIn(folder)) {
            all.add(ClusterConfig.load(file));
        }
        all.removeIf(copy -> !copy.clusterId().equals(current.clusterId()));
        all.add(current);
        return all;
    }

    /** Returns the regular files of this kind in a directory, by the number of their epoch. */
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
