package dev.quorate.objects.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Restore;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import dev.quorate.testing.StoreBackups;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Objects come back from the stores, and still belong to the same clients. */
class RestoredToolboxTest {
    private static final ToolboxRules RULES =
            ToolboxRules.forNewCluster().openToAll().reserve("billing/", new ClientId(1));

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void countersAndRightsStay(Protocol protocol) throws Exception {
        ClusterFolder old = new ClusterFolder(directory.resolve("old"));
        Path backup = directory.resolve("backup");
        Path restored = directory.resolve("restored");
        try (TestCluster cluster = cluster(old.path()).protocol(protocol).open()) {
            Toolbox tools = Toolbox.of(cluster.client(1), "billing");
            for (int i = 0; i < 11; i++) {
                tools.counters().add("billing/invoices", 1);
            }
            cluster.killAll();
        }
        StoreBackups.write(old, List.of(1, 2), backup);

        Restore restore = Restore.of(List.of(backup), old, step -> {});
        Restore.Outcome outcome = restore.withKeysOf(old, restored, Toolbox.service(RULES));

        assertThat(outcome.config().protocol()).isEqualTo(protocol);
        try (TestCluster cluster = cluster(restored).open()) {
            Toolbox stranger = Toolbox.of(cluster.client(2), "stranger");
            assertThatThrownBy(() -> stranger.counters().add("billing/invoices", 1))
                    .isInstanceOf(InvocationException.class);
            assertThat(Toolbox.of(cluster.client(1), "billing").counters().add("billing/invoices", 1))
                    .isEqualTo(12);
        }
    }

    @Test
    void fencingTokensKeepRisingThroughEveryRestore() throws Exception {
        Path first = directory.resolve("first");
        long last = lastToken(first);

        long again = lastToken(restore(first, "again"));
        long twice = lastToken(restore(first, "twice"));
        long next = lastToken(restore(directory.resolve("twice"), "next"));

        assertThat(List.of(last, again, twice, next)).isSorted().doesNotHaveDuplicates();
    }

    /** Each restore draws a new cluster id, which decides where its positions begin. */
    @Tag("long")
    @Test
    void theyAlsoRiseBetweenRestoresOfARestoredCluster() throws Exception {
        lastToken(directory.resolve("first"));
        Path restored = restore(directory.resolve("first"), "restored");
        List<Long> tokens = new ArrayList<>(List.of(lastToken(restored)));

        for (int i = 0; i < 12; i++) {
            tokens.add(lastToken(restore(restored, "again-" + i)));
        }

        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    /** Takes a backup, and then a token that it lacks. */
    private static long lastToken(Path folder) throws Exception {
        try (TestCluster cluster = cluster(folder).replicas(1).open()) {
            if (!cluster.config().clients().getFirst().mayBackUp()) {
                cluster.change(change -> change.mayBackUp(new ClientId(0), true));
            }
            cluster.client(0).backUp(folder.resolve("backup"));
            return Toolbox.of(cluster.client(0), "worker")
                    .lock("archive")
                    .acquire(Duration.ofMinutes(1))
                    .fencing();
        }
    }

    private Path restore(Path from, String name) throws IOException {
        ClusterFolder old = new ClusterFolder(from);
        Restore.of(List.of(from.resolve("backup")), old, step -> {})
                .withKeysOf(old, directory.resolve(name), Toolbox.service(RULES));
        return directory.resolve(name);
    }

    private static TestClusterBuilder cluster(Path folder) {
        return TestCluster.of(() -> Toolbox.service(RULES))
                .limit(Limit.CHECKPOINT_INTERVAL, 8)
                .folder(folder);
    }
}
