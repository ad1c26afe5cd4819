package dev.quorate.operator.backup;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Restore;
import dev.quorate.core.SequenceNumber;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code seed}. */
@Command(
        name = "seed",
        description = {
            "Fill a replica's empty store from a backup, so that it fetches only what has changed since.",
            "Use this for a replica that is about to be added, or one that has lost its disk. The latter still has to rejoin."
        })
public final class SeedCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The replica's cluster directory, with the current cluster.yaml.")
    private Path path;

    @Parameters(index = "1", paramLabel = "ID", description = "The replica's current or future number.")
    private int id;

    @Parameters(
            index = "2",
            paramLabel = "FILE",
            description = "A backup of the same cluster, or - for standard input.")
    private Path file;

    @Override
    public Integer call() throws IOException {
        if (id < 0) {
            throw CliException.mistake("a replica's number must not be negative");
        }
        Program.of(spec).config(path);
        ClusterFolder folder = new ClusterFolder(path);
        Progress progress = new Progress(spec);
        SequenceNumber at;
        try (Pipes pipes = new Pipes(path)) {
            at = Restore.seed(folder, id, pipes.asFiles(List.of(file)).get(0), progress.throttled());
        } finally {
            progress.end();
        }
        spec.commandLine()
                .getOut()
                .printf(
                        "%s has the state at position %d. The replica fetches the rest when it starts.%n",
                        folder.storeDirectory(id), at.value());
        return 0;
    }
}
