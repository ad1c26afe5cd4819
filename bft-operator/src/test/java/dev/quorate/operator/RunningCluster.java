package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.testing.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/** Four replicas in this process, and what commands that were run on them have printed. */
record RunningCluster(ClusterFolder folder, List<Replica> replicas, StringWriter out) implements AutoCloseable {
    /** Starts none yet. */
    static RunningCluster create(Path path, int administrators) throws IOException {
        ClusterFolder folder = LocalCluster.create(path, Protocol.PBFT, 4, 1);
        folder.addAdministrators(administrators, administrators);
        return new RunningCluster(folder, new ArrayList<>(), new StringWriter());
    }

    /** Starts all four. */
    static RunningCluster start(Path path, int administrators) throws IOException {
        RunningCluster cluster = create(path, administrators);
        for (int id = 0; id < 4; id++) {
            cluster.start(id);
        }
        return cluster;
    }

    void start(int id) throws IOException {
        replicas.add(folder.start(id, new Nothing()));
    }

    /** Runs a command, and returns its exit code. */
    int run(String... args) {
        return OneLineErrors.in(new CommandLine(new OperatorCommand()))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute(args);
    }

    /** Runs a command that has to end with that exit code, and returns what it has printed. */
    String expect(int exitCode, String... args) {
        int before = out.getBuffer().length();
        int ended = run(args);
        String printed = out.getBuffer().substring(before);
        assertThat(ended).as("%s: %s", List.of(args), printed).isEqualTo(exitCode);
        return printed;
    }

    @Override
    public void close() {
        replicas.forEach(Replica::close);
    }
}
