package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.backup.BackupFile;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a killed command leaves behind is gone after its next run. */
@Tag("long")
class InterruptedCommandsTest {
    @TempDir
    private Path folder;

    @Test
    void initCanBeRepeated() throws Exception {
        Process init =
                Cli.start("init", folder.toString(), "--protocol", "minbft", "--usig", "ed25519", "--clients", "4000");
        eventually().until(() -> Files.exists(folder.resolve("client-9.key")));
        init.destroyForcibly().waitFor();

        Cli.Ended again = Cli.runProcess("init", folder.toString());

        assertThat(again.exitCode()).as(again.out()).isZero();
        assertThat(folder.toFile().list())
                .noneMatch(name -> name.matches("\\.(?!gitignore$).*|attempt.*|usig.*|client-9.key"));
    }

    @Test
    void theNextBackupDeletesAPartialFileOnceItsProcessIsDead() throws Exception {
        KvFolder.create(folder, Protocol.PBFT, Ports.next(4), 1);
        Process seed = Cli.start("seed", folder.toString(), "0", "-");
        eventually()
                .until(() -> Stream.of(folder.toFile().list())
                        .anyMatch(name -> Files.exists(folder.resolve(name).resolve("standard-input"))));
        new BackupFile(folder.resolve("monday")).close();
        assertThat(folder).isDirectoryContaining("glob:**.partial");

        seed.toHandle().destroyForcibly();
        seed.waitFor();
        new BackupFile(folder.resolve("tuesday")).close();

        assertThat(folder).isDirectoryNotContaining("glob:**.partial");
    }

    @Test
    void anOrphanedReplicaDoesNotFinishItsStart() throws Exception {
        KvFolder.create(folder, Protocol.PBFT, Ports.next(4), 1);
        Path silent = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", silent.toString()).start().waitFor())
                .isZero();
        Process replica =
                Cli.start("replica", folder.toString(), "0", "--until-end-of-input", "--recover", silent.toString());

        replica.getOutputStream().close();

        assertThat(replica.waitFor()).isZero();
    }

    @Test
    void aPausedReplicaEndsWithItsParent() throws Exception {
        List<String> command = Cli.java(System.getProperty("java.class.path"));
        command.set(command.size() - 1, Pauser.class.getName());
        Process parent = new ProcessBuilder(command).start();
        Path cluster = Path.of(parent.inputReader().readLine());
        List<ProcessHandle> children = parent.children().toList();

        parent.destroyForcibly().waitFor();

        eventually().until(() -> children.stream().noneMatch(ProcessHandle::isAlive));
        Pauser.cluster().close();
        eventually().until(() -> Files.notExists(cluster));
    }

    static final class Pauser {
        private Pauser() {}

        static LocalCluster cluster() throws IOException {
            return LocalCluster.create(
                    "kv-paused-", LocalCluster.Plan.of(Protocol.PBFT, 1, 1, ReplicaProcess.QUICK_START), Ports.next(1));
        }

        public static void main(String[] args) throws Exception {
            try (LocalCluster cluster = cluster()) {
                cluster.start();
                cluster.all().get(0).awaitListening();
                cluster.all().get(0).pause(true);
                System.out.println(cluster.folder().path());
                System.in.readAllBytes();
            }
        }
    }
}
