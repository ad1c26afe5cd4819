package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.operator.cli.OneLineErrors;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** A recovery ends a halt in a timer. */
@Tag("long")
class TimerRecoveryTest {
    @TempDir
    private Path directory;

    /** Runs a command with the service that has timers. */
    static String run(int exitCode, Object... words) {
        return runWith(EggTimers::new, exitCode, words);
    }

    static String runWith(Supplier<ReplicatedService> service, int exitCode, Object... words) {
        StringWriter out = new StringWriter();
        CommandLine program = OneLineErrors.in(
                OperatorCommand.addTo(new CommandLine(CommandSpec.create().name("timers")), service));
        program.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(out, true));
        assertThat(program.execute(Stream.of(words).map(String::valueOf).toArray(String[]::new)))
                .as("%s", out)
                .isEqualTo(exitCode);
        return out.toString();
    }

    /** Lets the timer "halt" of client 1 fire, and returns its name for {@code --refuse}. */
    static String halt(TestCluster cluster, Path backup) {
        cluster.allowHalts();
        cluster.advance(Duration.ofMinutes(4));
        cluster.await(
                "a halt",
                () -> cluster.replicas().size()
                        < cluster.config().protocol().quorum(cluster.config().n()));
        cluster.config().replicas().forEach(replica -> cluster.kill(replica.number()));
        String status = run(1, "status", cluster.folder().path(), "--timeout", "0.2");
        Matcher named =
                Pattern.compile("a timer by client 1 at position (\\d+)").matcher(status);
        assertThat(named.find()).as(status).isTrue();
        run(0, "backup", cluster.folder().path(), backup, "--stores");
        return "1@" + named.group(1);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aTimerThatHaltsTheReplicasIsRefusedAndLaterOnesFire(Protocol protocol) throws Exception {
        // The commands do not see the moved clock, so the permitted skew has to cover the move.
        try (TestCluster cluster = TestCluster.of(EggTimers::new)
                .protocol(protocol)
                .clients(2)
                .limit(Limit.MAX_CLOCK_SKEW, 3_600_000)
                .open()) {
            ClusterConfig first = cluster.config();
            Path folder = cluster.folder().path();
            Path backup = directory.resolve("all.backup");
            Notebook.call(cluster.client(1), "halt").get();
            Notebook.call(cluster.client(1), "a much later one").get();
            String timer = halt(cluster, backup);

            assertThat(run(2, "recover", folder, backup)).contains("StackOverflowError", "a timer by client 1");
            assertThat(run(0, "recover", folder, backup, "--refuse", timer))
                    .contains("key 0x68616c74 of a timer by client 1", "is carried out");
            cluster.startAll();

            assertThat(cluster.client(0)
                            .invokeWithReceipt(new byte[0])
                            .get()
                            .check(ClusterHistory.of(first).reportingTo(doubt -> {}))
                            .value())
                    .isEqualTo(Bytes.EMPTY);
            cluster.advance(Duration.ofMinutes(16));
            EggTimers.awaitFired(cluster, 1);
            assertThat(Notebook.call(cluster.client(0), "").get()).isEqualTo("a much later one");
        }
    }
}
