package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.objects.ObjectService;
import dev.quorate.testing.Counter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The service version at which the commands start a cluster. */
class FirstServiceVersionTest {
    @TempDir
    private Path directory;

    private Supplier<ObjectService> service = () -> Reminders.service().serviceVersions(0, 3);

    private String run(Object... args) {
        return ClusterSamplesTest.runWith(service, 0, args);
    }

    private int versionIn(String folder) throws IOException {
        return new ClusterFolder(directory.resolve(folder)).config().versions().service();
    }

    @Test
    void initAndFoundChooseTheNewestUnlessOneIsNamed() throws IOException {
        run("card", directory.resolve("alpha"), "alpha", "host:1");
        Path card = directory.resolve("alpha/alpha.card");

        assertThat(run("init", directory.resolve("init"))).doesNotContain("warning");
        run("found", directory.resolve("found"), card, "--force");
        run("init", directory.resolve("init-0"), "--service-version", 0);
        run("found", directory.resolve("found-1"), card, "--force", "--service-version", 1);

        assertThat(versionIn("init")).isEqualTo(3);
        assertThat(versionIn("found")).isEqualTo(3);
        assertThat(versionIn("init-0")).isZero();
        assertThat(versionIn("found-1")).isEqualTo(1);
    }

    @Test
    void aProgramThatCannotTellAsksForTheVersion() throws IOException {
        service = () -> {
            throw new IllegalStateException("no settings");
        };

        assertThat(new Terminal().expect(0, "init", directory.resolve("none").toString()))
                .contains("warning: this program has no service", "--service-version");
        assertThat(run("init", directory.resolve("failed"))).contains("no settings", "--service-version");

        assertThat(run("init", directory.resolve("named"), "--service-version", 3))
                .doesNotContain("warning");
        assertThat(versionIn("named")).isEqualTo(3);
    }

    @Test
    void aReplicaRefusesAGuessThatItsServiceProvesWrong() throws IOException {
        Path guessed = directory.resolve("guessed");
        new Terminal().expect(0, "init", guessed.toString(), "--replicas", "1", "--base-port", "" + Ports.next());
        ClusterFolder folder = new ClusterFolder(guessed);

        assertThatThrownBy(() -> folder.start(0, service.get()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("--service-version 3");

        folder.start(0, new Counter()).close();
        assertThat(guessed.resolve("service-version.guessed")).doesNotExist();
    }

    @Test
    void aRestoreKeepsTheVersionOfItsBackup() throws IOException {
        Path old = directory.resolve("old");
        try (TestCluster cluster = TestCluster.of(service)
                .replicas(1)
                .versions(Versions.newest(1))
                .folder(old)
                .open()) {
            cluster.client(0).invoke(new byte[0]).exceptionally(_ -> null).join();
        }
        Path backup = directory.resolve("backup");
        run("backup", old, backup, "--stores");

        run("restore", directory.resolve("restored"), backup, "--from", old);

        assertThat(versionIn("restored")).isEqualTo(1);
    }
}
