package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.ports.Ports;
import dev.quorate.objects.ObjectService;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command {@code trial}, with real processes. */
@Tag("long")
class TrialTest {
    private static Path jar;

    private final List<Daemon> trials = new ArrayList<>();
    private final int basePort = GuideReader.firstOfConsecutivePorts(4);

    @TempDir
    private Path dir;

    public interface Doubler {
        int twice(int arg0);
    }

    /** A program without a gateway, which takes a word for itself, and needs a property in every process. */
    public static final class Embedding implements Doubler {
        @Override
        public int twice(int number) {
            return 2 * number;
        }

        static void main(String[] args) {
            String[] others = Arrays.copyOfRange(args, 1, args.length);
            boolean isMeant = args[0].equals("quorate") && Boolean.getBoolean("needed");
            System.exit(
                    isMeant
                            ? OperatorCommand.execute(
                                    "doubler", () -> ObjectService.of(Doubler.class, Embedding::new), others)
                            : 9);
        }
    }

    @BeforeAll
    static void buildTheStarter(@TempDir Path folder) throws IOException {
        jar = StarterJar.build(folder);
    }

    @AfterEach
    void stop() {
        trials.forEach(trial -> trial.process().descendants().forEach(ProcessHandle::destroyForcibly));
        trials.forEach(Daemon::kill);
    }

    private ProcessBuilder seats(String... arguments) {
        ProcessBuilder command = new ProcessBuilder(Programs.JAVA, "-XX:TieredStopAtLevel=1", "-jar", jar.toString());
        command.command().addAll(List.of(arguments));
        return command.directory(dir.toFile());
    }

    private ProcessBuilder trial(String protocol) {
        return seats("trial", "my data", "--protocol", protocol, "--base-port", "" + basePort, "--http", "0");
    }

    /** Returns its output once it has suggested a call, or has ended. */
    private String start(ProcessBuilder command) throws IOException {
        trials.add(Daemon.start(command.directory(dir.toFile()), log(trials.size())));
        Path log = log(trials.size() - 1);
        Patience.eventually()
                .until(() -> !trials.getLast().isRunning() || Sources.read(log).matches("(?s).*terminal:\n.+\n"));
        return Sources.read(log);
    }

    private Path log(int trial) {
        return dir.resolve("trial-" + trial);
    }

    private String typeLastLineOf(String output) throws IOException {
        Programs.assumeInstalled("curl");
        return Programs.run(new ProcessBuilder(
                "bash", "-c", "no_proxy='*' " + output.lines().toList().getLast() + " -s"));
    }

    @ParameterizedTest
    @CsvSource({"pbft, 4", "minbft, 3"})
    void itServesWithoutAWarningKeepsItsDataAndLeavesNoProcess(String protocol, int replicas) throws Exception {
        String output = start(trial(protocol));
        assertThat(output).contains("only for trials").doesNotContainIgnoringCase("warn");
        assertThat(Sources.read(dir.resolve("my data/gateway.log")))
                .contains("INFO")
                .doesNotContain("WARN");
        assertThat(typeLastLineOf(output)).endsWith("true");
        Daemon first = trials.getFirst();
        List<ProcessHandle> children = first.process().children().toList();
        assertThat(children).hasSize(replicas + 1);

        assertThat(start(trial(protocol)))
                .as("a second trial in the same directory")
                .contains("replica 0 has ended with exit code");
        long pid = Long.parseLong(
                Sources.read(dir.resolve("my data/replica-1.pid")).strip());
        children.stream()
                .filter(child -> child.pid() == pid)
                .findFirst()
                .orElseThrow()
                .destroyForcibly();
        Patience.eventually().until(() -> Sources.read(log(0)).contains("replica 1 has ended with exit code 137"));
        first.stop();
        assertThat(children).noneMatch(ProcessHandle::isAlive);
        assertThat(dir.resolve("my data")).isDirectoryNotContaining("glob:**.pid");
        assertThat(Sources.read(log(0))).containsOnlyOnce("has ended");

        assertThat(typeLastLineOf(start(trial(protocol))))
                .as("the seat is taken")
                .endsWith("false");
        List<ProcessHandle> orphans = trials.getLast().process().children().toList();
        trials.getLast().kill();
        Patience.eventually().until(() -> orphans.stream().noneMatch(ProcessHandle::isAlive));
    }

    @Test
    void withoutAGatewayItSuggestsTheCommandCall() throws Exception {
        List<String> options = List.of("-XX:TieredStopAtLevel=1", "-Dneeded=true");

        assertThat(start(Programs.java(
                        Embedding.class, options, "quorate", "trial", "data", "--base-port", "" + basePort)))
                .contains("doubler call data Doubler.twice '{\"arg0\": 1}'");
        assertThat(Programs.run(Programs.java(
                                Embedding.class, options, "quorate", "call", "data", "Doubler.twice", "{\"arg0\": 1}")
                        .directory(dir.toFile())))
                .endsWith("2");
    }

    /** Its field cannot be saved. */
    public static final class Unfit implements Doubler {
        private final Thread worker = new Thread();

        @Override
        public int twice(int number) {
            return worker.getPriority();
        }

        static void main(String[] args) {
            System.exit(OperatorCommand.execute("unfit", () -> ObjectService.of(Doubler.class, Unfit::new), args));
        }
    }

    @ParameterizedTest
    @CsvSource({"trial data", "init data", "call data twice"})
    void anUnfitServiceIsTheUsersMistakeAndCreatesNothing(String command) throws Exception {
        String output = start(Programs.java(Unfit.class, List.of("-XX:TieredStopAtLevel=1"), command.split(" ")));

        assertThat(output).contains("unfit: ", "worker").doesNotContain("internal error", "warning");
        assertThat(trials.getLast().awaitExit()).isEqualTo(2);
        assertThat(dir.resolve("data")).doesNotExist();
    }

    @Test
    void aTakenPortEndsItWithTheReason() throws Exception {
        try (ServerSocket taken = Ports.listen()) {
            assertThat(start(seats("trial", "data", "--base-port", "" + basePort, "--http", "" + taken.getLocalPort())))
                    .contains("gateway has ended", "cannot listen at");
        }
        assertThat(trials.getLast().awaitExit()).isOne();
    }

    @Test
    void itRunsOnlyTheClusterThatWasAskedFor() throws Exception {
        assertThat(Programs.run(seats("init", "my data", "--base-port", "" + basePort)))
                .contains("java -jar " + jar + " replica");

        assertThat(start(trial("minbft"))).contains("another protocol");
        Files.delete(dir.resolve("my data/replica-2.key"));
        assertThat(start(trial("pbft"))).contains("lacks the key of replica 2");
        assertThat(trials).allMatch(trial -> trial.awaitExit() == 2);
    }
}
