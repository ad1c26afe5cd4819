package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Decision;
import dev.quorate.core.Recovery;
import dev.quorate.core.receipt.Recoveries;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.OldLevels;
import dev.quorate.testing.StoreBackups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The configuration digest omits the start of the record of recoveries, so other checks must protect it. */
@Tag("long")
class AlteredRecoveriesTest {
    @TempDir
    private Path directory;

    private final TestCluster cluster = OldLevels.open(TestCluster.of(Counter::new), 5);
    private ClusterConfig stripped;

    @BeforeEach
    void raiseTheLevel() {
        cluster.change(change -> change.mayBackUp(new ClientId(0), true));
        stripped = cluster.change(ClusterChange::raiseLevel).toBuilder()
                .recoveries(Recoveries.NONE)
                .build();
        cluster.client(0).invoke(Counter.add(1)).join();
        cluster.awaitCaughtUp();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aReplicaRefusesAnEditedStart() {
        cluster.stop(2);

        assertThatThrownBy(() -> cluster.start(2, new Counter(), builder -> builder.cluster(stripped)))
                .hasMessageContainingAll("only addresses may be edited", "record of recoveries");
    }

    @Test
    void aRecoveryRefusesAnEditedStart() throws IOException {
        Path stores = backUpStores();
        Files.writeString(cluster.folder().configFile(), stripped.toYaml());

        assertThatThrownBy(() -> recover(stores)).hasMessageContaining("only addresses may be edited");
    }

    /** Clients of level 5 write such backups, and so can a faulty party. */
    @Test
    void aBackupWithAnotherStartNeitherBlocksNorAltersARecovery() throws Exception {
        ClusterConfig inForce = cluster.config();
        Path altered = directory.resolve("altered");
        Files.writeString(cluster.folder().configFile(), stripped.toYaml());
        assertThat(cluster.connect(0).backUp(altered).config().recoveries().since())
                .isZero();
        Files.writeString(cluster.folder().configFile(), inForce.toYaml());
        Path stores = backUpStores();

        assertThat(recover(altered, stores).next(inForce).recoveries().since()).isOne();
        assertThat(recover(stores, altered).next(inForce).recoveries().since()).isOne();
    }

    private Path backUpStores() throws IOException {
        cluster.killAll();
        Path file = directory.resolve("stores");
        StoreBackups.write(cluster.folder(), List.of(0, 1, 2, 3), file);
        return file;
    }

    private Decision recover(Path... backups) throws IOException {
        try (Recovery recovery = Recovery.of(cluster.folder(), List.of(backups), new Counter(), step -> {})) {
            return recovery.propose(Decision.Terms.NONE);
        }
    }
}
