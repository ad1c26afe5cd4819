package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.junit.Ports;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types what docs/guides/changing.md says, one command after the other, while a client writes. */
@Tag("long")
class ChangingGuideTest {
    private static final Pattern BLOCK = Pattern.compile("(?s)\n```\n(.*?)\n```\n");

    @TempDir
    private Path otherAdministrator;

    private LocalCluster cluster;
    private Path folder;
    private final Map<String, String> addresses = new HashMap<>();
    private String madeKey = "";

    @BeforeEach
    void start() throws Exception {
        cluster = LocalCluster.create("kv-change-", Protocol.PBFT, 4, 4, ReplicaProcess.QUICK_START);
        Experiment.keepIfAsked(cluster);
        folder = cluster.folder().path();
        new ClusterFolder(folder).addAdministrators(1, 1);
        cluster.start();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void everyExampleWorksAndNoWriteIsLostOrRepeated() throws Exception {
        List<String> commands = BLOCK.matcher(Files.readString(Path.of("../docs/guides/changing.md")))
                .results()
                .flatMap(block -> block.group(1).lines())
                .toList();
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
        String[] words = command.split(" ");
        assertThat(words[0]).isEqualTo("kv");
        if (words[1].equals("replica")) {
            cluster.start(new ReplicaId(Integer.parseInt(words[3])));
            return;
        }
        if (command.equals("kv limits set DIR pipelineDepth=16")) {
            moveTwoKeys(folder, otherAdministrator);
            Files.copy(folder.resolve("cluster.yaml"), otherAdministrator.resolve("cluster.yaml"));
        }
        if (command.endsWith("change-2 --dry-run")) {
            Files.move(folder.resolve("change-2"), otherAdministrator.resolve("change-2"));
        } else if (words[1].equals("apply")) {
            Files.move(otherAdministrator.resolve("change-2"), folder.resolve("change-2"));
        }
        Path of = words[1].equals("sign") ? otherAdministrator : folder;
        String[] args =
                Arrays.stream(words).skip(1).map(word -> meant(word, of)).toArray(String[]::new);
        Cli.Ended ended = Cli.run(args);
        boolean isIncomplete = command.equals("kv limits set DIR pipelineDepth=16");
        assertThat(ended.exitCode()).as(command + ended).isEqualTo(isIncomplete ? 1 : 0);
        if (words[1].equals("apply")) {
            moveTwoKeys(otherAdministrator, folder);
        } else if (command.startsWith("kv keys new")) {
            madeKey = ended.out().strip();
        }
    }

    /** What a word of the guide stands for. Each is replaced once, because a folder's name may contain anything. */
    private String meant(String word, Path dir) {
        if (word.startsWith("DIR")) {
            return dir + word.substring("DIR".length());
        } else if (word.startsWith("10.0.")) {
            return addresses.computeIfAbsent(word, this::freeAddress);
        }
        return word.equals("PUBLIC") ? madeKey : word;
    }

    private String freeAddress(String inTheGuide) {
        return Ports.address();
    }

    /** Of the three administrators' keys. */
    private static void moveTwoKeys(Path from, Path to) throws IOException {
        for (String key : List.of("admin-2.key", "admin-3.key")) {
            Files.move(from.resolve(key), to.resolve(key));
        }
    }
}
