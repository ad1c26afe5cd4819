package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types what the pages on reconfiguration say, one command after the other, while a client writes. */
@Tag("long")
class ChangingGuideTest {
    @TempDir
    private Path parties;

    private LocalCluster cluster;
    private Path folder;
    private final GuideTerminal terminal = new GuideTerminal();

    @BeforeEach
    void start() throws Exception {
        cluster = LocalCluster.create("kv-change-", Protocol.PBFT, 4, 4, ReplicaProcess.QUICK_START);
        Experiment.keepIfAsked(cluster);
        folder = cluster.folder().path();
        new ClusterFolder(folder).addAdministrators(1, 1);
        terminal.define("DIR", folder);
        List.of("NEW", "USER", "ADMIN").forEach(party -> terminal.define(party, parties.resolve(party)));
        cluster.start();
    }

    @AfterEach
    void stop() {
        terminal.close();
        cluster.close();
    }

    @Test
    void everyExampleWorksAndNoWriteIsLostOrRepeated() throws Exception {
        List<String> commands = GuideTerminal.commands(
                "reconfiguration.md",
                "replicas.md",
                "clients.md",
                "keys.md",
                "switching-protocols.md",
                "administrators.md",
                "signing.md");
        assertThat(commands).hasSizeGreaterThan(15);
        try (Writers writers = Writers.start(cluster, 1)) {
            writers.awaitMore(1);
            for (String command : commands) {
                type(command);
                writers.awaitMore(2);
            }
            writers.stopAndCheck();
        }
        for (int removed : List.of(0, 1)) {
            eventually().until(() -> !cluster.replica(new ReplicaId(removed)).isAlive());
            assertThat(Files.readString(folder.resolve("replica-" + removed + ".log")))
                    .contains("is no member of the cluster any more; its files");
            assertThat(cluster.replica(new ReplicaId(removed)).exitCode()).isZero();
        }
    }

    private void type(String command) throws Exception {
        String[] words = command.split(" ", -1);
        if (command.endsWith("--fingerprint FINGERPRINT")) {
            GuideTerminal.send(folder, parties.resolve(words[2]));
        }
        if (command.startsWith("kv replica DIR")) {
            cluster.start(new ReplicaId(Integer.parseInt(words[3])));
        } else if (command.startsWith("kv replica")) {
            terminal.start(command);
        } else if (command.equals("kv limits set DIR pipelineDepth=16")) {
            terminal.type(1, command);
            terminal.define(
                    "CHANGE",
                    folder.resolve("change-"
                            + (new ClusterFolder(folder).config().epoch().number() + 1)));
        } else {
            String printed = terminal.type(0, command).strip();
            terminal.define("PUBLIC", printed);
            terminal.define("4=IDENTITY", "4=" + printed);
            if (words[1].equals("card")) {
                terminal.define(words[3] + ".card", parties.resolve(words[2]).resolve(words[3] + ".card"));
            }
        }
    }
}
