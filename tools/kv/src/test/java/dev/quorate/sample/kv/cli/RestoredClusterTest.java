package dev.quorate.sample.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A restored cluster is like any other, also before its first write. */
@Tag("long")
class RestoredClusterTest {
    @TempDir
    private Path directory;

    private int keys;

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void itCanBeRestartedChangedAndRestoredAgain(Protocol protocol) throws Exception {
        try (TestCluster first = cluster("first", protocol)) {
            new KvFolder(first.folder().path()).describeNewStore(KvFolder.DEFAULT_STORE_MIB);
            write(first, 11);
            first.killAll();
        }
        restore("first", "never-started", "--stores");
        restore("never-started", "idle", "--stores");
        try (TestCluster idle = cluster("idle", protocol)) {
            idle.killAll();
            idle.startAll();
            idle.stopAll();
        }
        restore("idle", "changed", "--stores", "--replicas", "1,2");
        try (TestCluster changed = cluster("changed", protocol)) {
            changed.change(change -> change.mayBackUp(new ClientId(0), true).limit(Limit.CHECKPOINT_INTERVAL, 7));
            restore("changed", "streamed");
        }
        try (TestCluster streamed = cluster("streamed", protocol)) {
            assertThat(streamed.config().limits().get(Limit.CHECKPOINT_INTERVAL))
                    .isEqualTo(7);
            restore("streamed", "rejoined");
        }
        try (TestCluster rejoined = cluster("rejoined", protocol)) {
            rejoined.kill(1);
            String seed = backUp("rejoined", "seed", "--stores", "--replicas", "1");
            LocalCluster.delete(rejoined.folder().storeDirectory(1));
            run("seed", at("rejoined"), "1", seed);
            rejoined.start(1);
            rejoined.await(
                    "the rejoin", () -> rejoined.replica(1).cluster().epoch().renewals() == 1);
            write(rejoined, 10);
            rejoined.killAll();
            rejoined.startAll();
            write(rejoined, 1);
            rejoined.killAll();
        }
        restore("rejoined", "last", "--stores", "--replicas", "1,2");
        try (TestCluster last = cluster("last", protocol)) {
            write(last, 1);
        }
    }

    /** Also checks that all earlier keys are there. */
    private void write(TestCluster cluster, int count) throws Exception {
        KvClient kv = new KvClient(cluster.client(0));
        for (int i = 0; i < count; i++) {
            kv.put(Bytes.wrap(("key-" + keys++).getBytes(UTF_8)), Bytes.EMPTY).get();
        }
        assertThat(kv.size().get()).isEqualTo(keys);
    }

    private TestCluster cluster(String name, Protocol protocol) throws IOException {
        return TestCluster.of(() -> KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES))
                .protocol(protocol)
                .limits(Patience.limits().with(Limit.CHECKPOINT_INTERVAL, 8).with(Limit.WINDOW, 56))
                .folder(directory.resolve(name))
                .open();
    }

    private void restore(String from, String to, String... howToBackUp) {
        run("restore", at(to), backUp(from, to, howToBackUp), "--from", at(from));
    }

    private String backUp(String from, String name, String... options) {
        String file = at(name + ".backup");
        List<String> args = new ArrayList<>(List.of("backup", at(from), file));
        args.addAll(List.of(options));
        run(args.toArray(String[]::new));
        return file;
    }

    private String at(String name) {
        return directory.resolve(name).toString();
    }

    private static void run(String... args) {
        Cli.Ended ended = Cli.run(args);
        assertThat(ended.exitCode()).as("%s: %s", List.of(args), ended).isZero();
    }
}
