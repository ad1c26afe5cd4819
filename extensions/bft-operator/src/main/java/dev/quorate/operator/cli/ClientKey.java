package dev.quorate.operator.cli;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.crypto.files.UserFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which cluster, and as which of its clients: for all commands that connect to one. */
public final class ClientKey {
    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The cluster directory, with cluster.yaml and your keys.")
    private Path path;

    @Option(
            names = "--client",
            paramLabel = "N",
            description = "The client whose key to use (default: the only one in DIR, otherwise 0).")
    private Integer client;

    /** What the commands of a shell share. */
    private final Optional<Shared> shared;

    public ClientKey() {
        this.shared = Optional.empty();
    }

    public ClientKey(Shared shared) {
        this.shared = Optional.of(shared);
    }

    /** A client that outlives a command, with the configuration that it was made with. */
    public static final class Shared {
        private final ClusterConfig config;
        private final BftClient bft;

        /** The content of the configuration's file when it was last parsed. */
        private byte[] content;

        private ClusterConfig parsed;

        public Shared(ClusterConfig config, BftClient bft) {
            this.config = config;
            this.bft = bft;
        }

        public BftClient bft() {
            return bft;
        }

        /** Parsing costs more than a call, so it is repeated only if the file has changed. */
        private ClusterConfig configIn(Path folder, Program program) throws IOException {
            byte[] current;
            try {
                current = UserFiles.read(new ClusterFolder(folder).configFile(), UserFiles.HEAP_SHARE_BYTES);
            } catch (IOException e) {
                return program.config(folder); // Its error says what to do.
            }
            if (!Arrays.equals(current, content)) {
                parsed = program.config(folder);
                content = current;
            }
            return parsed;
        }
    }

    /** A client for the time of one command. */
    public record Lease(BftClient bft, boolean isShared) implements AutoCloseable {
        @Override
        public void close() {
            if (!isShared) {
                bft.close();
            }
        }
    }

    public Path path() {
        return path;
    }

    /** The client's number: as given, or the directory's default. */
    public int client(ClusterConfig config) throws IOException {
        if (client == null) {
            client = new ClusterFolder(path).ownClient(config);
        }
        return client;
    }

    /** The configuration of the cluster in the directory, for a command of a program. */
    public ClusterConfig config(CommandSpec command) throws IOException {
        Program program = Program.of(command);
        return shared.isPresent() ? shared.get().configIn(path, program) : program.config(path);
    }

    /** The shell's client if there is one, unless the command wants another timeout or the cluster has changed. */
    public Lease lease(ClusterConfig config) throws IOException {
        Optional<Shared> same = shared.filter(some -> some.config.equals(config));
        return same.isPresent() ? new Lease(same.get().bft(), true) : new Lease(connect(config), false);
    }

    public BftClient connect(ClusterConfig config) throws IOException {
        return new ClusterFolder(path).connect(config, client(config));
    }

    /** Connects for a command that judges the replicas by whether they answer in time. */
    public BftClient connectToProbe(CommandSpec command) throws IOException, InterruptedException {
        return StatusProbe.warmedUp(() -> connect(config(command)));
    }
}
