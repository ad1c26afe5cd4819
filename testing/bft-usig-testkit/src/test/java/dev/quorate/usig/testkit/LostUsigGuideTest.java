package dev.quorate.usig.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.junit.TestCluster;
import dev.quorate.operator.OperatorCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Replaces the example's card by the commands in the guide. */
@Tag("long")
class LostUsigGuideTest {
    private static final Path GUIDE = Path.of("../../docs/operate/custom-usig.md");

    private final TestCluster cluster = TestCluster.of(Nothing::new)
            .protocol(Protocol.MINBFT)
            .choices(old -> old.withUsig("card", Map.of()))
            .open();
    private final ClusterFolder folder = cluster.folder();

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theReplicaVotesAgain(boolean hasTriedToRejoin) throws Exception {
        cluster.client(0).invoke(new byte[0]).get();
        cluster.kill(1);
        Scratch.deleteTree(folder.usigDirectory(1));
        Scratch.deleteTree(folder.storeDirectory(1));
        if (hasTriedToRejoin) {
            cluster.start(1);
            cluster.await(
                    "a new card", () -> Files.exists(folder.usigDirectory(1).resolve("card")));
            cluster.stop(1);
            Scratch.deleteTree(folder.storeDirectory(1));
        }
        List<String> commands = commandsOfTheGuide();
        assertThat(commands).hasSize(4).last().isEqualTo("replica my-cluster 1");

        type(commands.get(0), new StringWriter());
        String identity = type(commands.get(1), new StringWriter()).strip();
        StringWriter printed = new StringWriter();
        CompletableFuture<String> change =
                CompletableFuture.supplyAsync(() -> type(commands.get(2).replace("IDENTITY", identity), printed));
        cluster.await("the change", () -> change.isDone() || printed.toString().contains("in force"));
        cluster.start(1);
        change.get();

        cluster.await("the rejoin", () -> cluster.replica(1).status().health().isReady());
        cluster.kill(2);
        cluster.client(0).invoke(new byte[0]).get();
    }

    private static List<String> commandsOfTheGuide() throws IOException {
        String block =
                Files.readString(GUIDE).split("Replace a lost USIG\n", 2)[1].split("```\n", 3)[1];
        return block.lines().map(line -> line.replaceFirst("^\\S*kv ", "")).toList();
    }

    private String type(String command, StringWriter out) {
        String[] words = Stream.of(command.split(" "))
                .map(word -> word.equals("my-cluster") ? folder.path().toString() : word)
                .toArray(String[]::new);
        int exitCode = new CommandLine(new OperatorCommand())
                .setOut(new PrintWriter(out, true))
                .execute(words);
        assertThat(exitCode).as("%s: %s", command, out).isZero();
        return out.toString();
    }

    private static final class Nothing implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) {
            return new byte[0];
        }

        @Override
        public void snapshot(SnapshotWriter out) {}

        @Override
        public void restore(SnapshotReader in) {}
    }
}
