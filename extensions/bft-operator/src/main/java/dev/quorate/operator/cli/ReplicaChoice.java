package dev.quorate.operator.cli;

import dev.quorate.core.ClusterFolder;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Parameters;

/** Which replica of which cluster: for all commands that are about one. */
public final class ReplicaChoice {
    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The cluster directory, with cluster.yaml and your keys.")
    private Path path;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ID",
            description = "The replica's number (default: the only one whose key is in DIR).")
    private Integer id;

    /** The directory of the cluster. */
    public Path path() {
        return path;
    }

    /** The replica's number. Throws a {@link dev.quorate.core.ConfigException} if it was not given, and the directory does not tell. */
    public int id() {
        if (id == null) {
            try {
                id = new ClusterFolder(path).ownReplica();
            } catch (IOException e) {
                throw CliException.mistake(PrivateFiles.explain(e), e);
            }
        }
        return id;
    }
}
