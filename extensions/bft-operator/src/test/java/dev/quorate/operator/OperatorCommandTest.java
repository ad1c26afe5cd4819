package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Limit;
import dev.quorate.core.Replica;
import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.operator.cli.Program;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ScopeType;

/** The commands serve any program and any service. */
class OperatorCommandTest {
    @TempDir
    private Path temporary;

    /** How a command ended, and what it printed. */
    private record Ended(int exitCode, String out, String err) {}

    /** A program that says nothing of itself. */
    @Command(name = "seats", mixinStandardHelpOptions = true, scope = ScopeType.INHERIT)
    static class Seats implements Runnable {
        @Override
        public void run() {}
    }

    /** One that starts replicas, has limits to what a cluster may be like, and a command of its own. */
    @Command(name = "seats", subcommands = TalkativeSeats.Top.class)
    static final class TalkativeSeats extends Seats implements Program {
        @Override
        public String startedAs() {
            return "./seats.sh";
        }

        @Override
        public void requireSuitable(ClusterConfig cluster) {
            if (cluster.limits().get(Limit.PIPELINE_DEPTH) > 100) {
                throw new ConfigException("seats are not for so deep pipelines");
            }
        }

        @Override
        public Optional<String> startCommand(Path folder, int replica) {
            return Optional.of("./seats.sh serve " + replica);
        }

        @Command(name = "top")
        static final class Top implements Runnable {
            @Override
            public void run() {
                throw new IllegalStateException("the best seats are taken");
            }
        }
    }

    private static Ended run(Object program, String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine commands = new CommandLine(program);
        if (program instanceof Seats) {
            OperatorCommand.addTo(commands);
        }
        int exitCode = OneLineErrors.in(commands)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(args);
        return new Ended(exitCode, out.toString(), err.toString());
    }

    /** Makes a cluster of one replica, which listens where nobody else does. */
    private Ended init(Object program, Path folder, String... more) throws IOException {
        int port;
        try (ServerSocket socket = Ports.listen()) {
            port = socket.getLocalPort();
        }
        List<String> args = new ArrayList<>(
                List.of("init", folder.toString(), "--replicas", "1", "--base-port", String.valueOf(port)));
        args.addAll(List.of(more));
        return run(program, args.toArray(String[]::new));
    }

    @Test
    void aRunningClusterOfAnyServiceIsWatchedAndChanged() throws IOException {
        Path folder = temporary.resolve("cluster");
        assertThat(init(new OperatorCommand(), folder).out())
                .contains("Made a cluster of 1 pbft replicas")
                .endsWith("When the replicas run:%n  quorate status %s%n".formatted(folder));
        String cluster = folder.toString();
        try (Replica replica = new ClusterFolder(folder).start(0, new Nothing())) {
            Ended status = run(new OperatorCommand(), "status", cluster, "--timeout", "" + Patience.LIMIT.toSeconds());
            assertThat(status.out()).contains("1 of 1 replicas answered");
            assertThat(status.exitCode()).isZero();
            Ended set = run(new OperatorCommand(), "limits", "set", cluster, "pipelineDepth=9");
            assertThat(set.out())
                    .contains("pipelineDepth is 9 batches instead of 8", "in force after")
                    .doesNotContain("restart");
            assertThat(run(new OperatorCommand(), "limits", "set", cluster, "clientRetryMillis=900")
                            .out())
                    .contains("restart clients and gateways");
            assertThat(run(new OperatorCommand(), "limits", cluster).out()).containsPattern("pipelineDepth +9 ");
            assertThat(run(new OperatorCommand(), "fast-reads", cluster, "yes").err())
                    .contains("'on' or 'off'");
            assertThat(run(new OperatorCommand(), "fast-reads", cluster).out()).isEqualToIgnoringNewLines("on");
            assertThat(run(new OperatorCommand(), "fast-reads", cluster, "off").out())
                    .contains("fast reads are not allowed", "in force after");
            assertThat(run(new OperatorCommand(), "fast-reads", cluster).out()).isEqualToIgnoringNewLines("off");
            assertThat(run(new OperatorCommand(), "verify", cluster, "0").err())
                    .startsWith("quorate: ")
                    .contains("still running, stop it first");
            assertThat(replica.isRunning()).isTrue();
        }
        assertThat(run(new OperatorCommand(), "verify", cluster, "0").exitCode())
                .isZero();
    }

    /** Else the next attempt would take another number than the one whose secret has been copied. */
    @Test
    void aReplicaThatCannotBeAddedLeavesNothing() throws IOException {
        Path path = temporary.resolve("cluster");
        assertThat(init(new OperatorCommand(), path, "--protocol", "minbft", "--usig", "hmac")
                        .exitCode())
                .isZero();
        ClusterFolder folder = new ClusterFolder(path);
        try (Replica replica = folder.start(0, new Nothing())) {
            Ended refused = run(new OperatorCommand(), "members", "add", path.toString(), "127.0.0.1:1");
            assertThat(refused.err()).contains("usig.secret", "copy it from another replica");
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(replica.isRunning()).isTrue();
        }
        assertThat(folder.replicaKey(1)).doesNotExist();
        assertThat(folder.firstStart(1)).doesNotExist();
        assertThat(folder.usigDirectory(1)).doesNotExist();
    }

    @Test
    void textsNameTheProgramThatTheCommandsAreAPartOf() {
        assertThat(run(new Seats(), "members", "add", "--help").out())
                .contains("Usage: seats members add", "'seats card'", "'seats keys new'")
                .doesNotContain("quorate");
        String none = temporary.resolve("none").toString();
        Ended missing = run(new Seats(), "status", none);
        assertThat(missing.err())
                .isEqualToIgnoringNewLines(
                        "seats: there is no directory " + none + "; to create a cluster: seats init " + none);
        assertThat(missing.exitCode()).isEqualTo(2);
    }

    @Test
    void aProgramSaysHowItIsStartedAndWhatItNeeds() throws IOException {
        Path folder = temporary.resolve("cluster");
        assertThat(init(new TalkativeSeats(), folder).out())
                .contains("  ./seats.sh serve 0", "  ./seats.sh status " + folder);
        String cluster = folder.toString();
        try (Replica replica = new ClusterFolder(folder).start(0, new Nothing())) {
            Ended refused = run(new TalkativeSeats(), "limits", "set", cluster, "pipelineDepth=101");
            assertThat(refused.err()).isEqualToIgnoringNewLines("seats: seats are not for so deep pipelines");
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(replica.isRunning()).isTrue();
        }
    }

    @Test
    void aCommandOfTheProgramKeepsItsName() {
        Ended top = run(new TalkativeSeats(), "top");
        assertThat(top.err())
                .isEqualToIgnoringNewLines(
                        "seats: internal error: java.lang.IllegalStateException: the best seats are taken");
        assertThat(top.exitCode()).isEqualTo(1);
    }

    @Test
    void anArgumentThatBeginsWithAnAtSignIsNotExpanded() throws IOException {
        String argument = "@" + Files.writeString(temporary.resolve("arguments"), "--help");
        StringWriter err = new StringWriter();
        CommandLine commands = OperatorCommand.commandLine().setErr(new PrintWriter(err, true));

        assertThat(commands.execute("status", argument)).isEqualTo(2);
        assertThat(err.toString()).contains("there is no directory " + argument);
    }
}
