package dev.quorate.sample.kv.cli;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.Versions;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.cli.local.FreePorts;
import dev.quorate.sample.kv.format.KvLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a small cluster in this process, for a moment. The script {@code kv} has Java note which classes that loads, and
 * archives them, so that short commands start faster.
 */
public final class Rehearsal {
    private static final int REPLICAS = 4;

    private Rehearsal() {}

    /** Uses the directory {@code args[0]}, which does not exist yet. */
    public static void main(String[] args) throws IOException {
        Path path = Path.of(args[0]);
        List<String> addresses = FreePorts.find(REPLICAS).stream()
                .map(port -> "127.0.0.1:" + port)
                .toList();
        ClusterFolder folder = ClusterFolder.create(
                path, ClusterFolder.Choices.of(Protocol.PBFT), addresses, 1, Versions.newest(new KeyValueStore()));
        List<Replica> replicas = new ArrayList<>();
        for (int id = 0; id < REPLICAS; id++) {
            replicas.add(folder.start(id, KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES)));
        }
        PrintWriter nowhere = new PrintWriter(new StringWriter());
        for (String[] command : List.of(
                new String[] {"put", path.toString(), "key", "value"},
                new String[] {"get", path.toString(), "key"},
                new String[] {"status", path.toString()})) {
            Main.run(nowhere, nowhere, command);
        }
        replicas.forEach(Replica::close);
        Main.main(new String[] {"get", "--help"}); // Last, because it ends the process.
    }
}
