package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.testing.Swtpm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How processes begin and end. */
class ProcessTest {

    @TempDir
    private Path folder;

    @Test
    void aReplicaThatIsAskedToStopEndsWithExitCode0() throws Exception {
        KvFolder.create(folder, Protocol.PBFT, Ports.next(4), 1);
        Process replica = Cli.start("replica", folder.toString(), "0");
        readUntil(replica.inputReader(), line -> line.startsWith("replica 0 listens on 127.0.0.1:"));
        replica.destroy();
        assertThat(exitCode(replica)).isZero();
    }

    @Test
    @Tag("long")
    void aReplicaEndsWithItsParent() throws Exception {
        KvFolder.create(folder, Protocol.PBFT, Ports.next(4), 1);
        Process replica = Cli.start("replica", folder.toString(), "0", "--until-end-of-input");
        readUntil(replica.inputReader(), line -> line.startsWith("replica 0 listens on "));
        replica.getOutputStream().close();
        assertThat(exitCode(replica)).isZero();
    }

    @ParameterizedTest
    @MethodSource("dev.quorate.sample.kv.cli.Experiment#pbftOrBoth")
    @Tag("long")
    void theDemoSucceedsAndLeavesNothing(Protocol protocol) throws Exception {
        Cli.Ended demo = Cli.runProcess("demo", "--protocol", protocol.configName());
        int replicas = ProtocolName.smallestCluster(protocol);
        String liar = "replica " + (replicas - 1);
        assertThat(demo.out())
                .contains(protocol == Protocol.PBFT ? "It tolerates 1 faulty replica" : "1 replica may crash")
                .contains("replica 0 answers 100\n", liar + " answers 1000000")
                .contains("The client accepts 100, and names the liar: " + liar + ".")
                .contains(liar + " has stored 1000000")
                .containsPattern("its state has the digest (\\w+), but the quorum's has (?!\\1)")
                .containsPattern(liar + " has fetched [1-9]\\d* bytes of the true state, and has stored 100 again")
                .contains(liar + " is dead.")
                .contains("It has caught up")
                .contains("replica 0 is dead.")
                .containsPattern("All \\d+ keys have the value that was written last.")
                .contains("Done after");
        if (protocol == Protocol.PBFT) {
            String excerpt = Files.readString(Path.of("../../README.md")).split("```(text\n)?", -1)[3];
            assertThat(demo.out()).contains(excerpt);
        }
        assertThat(demo.exitCode()).isZero();
        assertNothingLeft(demo.out(), replicas);
    }

    @Test
    @Tag("long")
    void theDemoLeavesNothingWhenItIsInterrupted() throws Exception {
        Process demo = Cli.start("demo", "--protocol", "minbft");
        String out = readUntil(demo.inputReader(), line -> line.contains("All are connected"));
        assertThat(out)
                .contains("Each has a trusted counter (USIG) of the kind 'ed25519'.")
                .contains("These USIGs are software, so 1 replica may crash");
        assertThat(pids(out)).hasSize(3);
        demo.destroy();
        assertThat(exitCode(demo)).isNotZero();
        assertNothingLeft(out, 3);
    }

    @Test
    @Tag("long")
    void replicasDoNotOutliveADemoThatIsKilled() throws Exception {
        Process demo = Cli.start("demo", "--protocol", "minbft");
        String out = readUntil(demo.inputReader(), line -> line.contains("All are connected"));
        demo.destroyForcibly();
        assertThat(exitCode(demo)).isNotZero();
        eventually().until(() -> pids(out).stream().noneMatch(ProcessTest::isAlive));
        LocalCluster.delete(temporaryFolder(out));
    }

    @Test
    @Tag("long")
    void theDemoRunsOnSoftwareTpms() throws Exception {
        Swtpm.start(folder).close(); // Skips the test without swtpm.
        Cli.Ended demo = Cli.runProcess("demo", "--protocol", "minbft", "--usig", "tpm");
        assertThat(demo.out()).contains("a software TPM (swtpm) for each", "Done after");
        assertThat(demo.exitCode()).isZero();
        assertNothingLeft(demo.out(), 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void softwareTpmsDoNotOutliveTheDemo(boolean isKilled) throws Exception {
        Swtpm.start(folder).close(); // Skips the test without swtpm.
        Process demo = Cli.start("demo", "--protocol", "minbft", "--usig", "tpm");
        String out = readUntil(demo.inputReader(), line -> line.contains("configuration are in"));
        List<ProcessHandle> tpms = demo.children()
                .filter(child -> child.info().command().orElse("").endsWith("swtpm"))
                .toList();
        assertThat(tpms).hasSize(3);
        if (isKilled) {
            demo.destroyForcibly();
        } else {
            demo.destroy();
        }
        assertThat(exitCode(demo)).isNotZero();
        eventually().until(() -> tpms.stream().noneMatch(ProcessHandle::isAlive));
        if (isKilled) {
            LocalCluster.delete(temporaryFolder(out));
        }
    }

    @Test
    @Tag("long")
    void theDemoSaysHowToInstallSwtpm() throws Exception {
        Cli.Ended demo =
                Cli.runProcess(Map.of("PATH", folder.toString()), "demo", "--protocol", "minbft", "--usig", "tpm");
        assertThat(demo.out()).contains("apt install swtpm");
        assertThat(demo.exitCode()).isEqualTo(2);
    }

    private static void assertNothingLeft(String out, int replicas) {
        assertThat(pids(out)).hasSize(replicas).noneMatch(ProcessTest::isAlive);
        assertThat(temporaryFolder(out)).doesNotExist();
    }

    private static List<Long> pids(String out) {
        List<Long> pids = new ArrayList<>();
        Matcher pid = Pattern.compile("pid (\\d+)").matcher(out);
        while (pid.find()) {
            pids.add(Long.parseLong(pid.group(1)));
        }
        return pids;
    }

    private static Path temporaryFolder(String out) {
        Matcher path = Pattern.compile("configuration are in (\\S+)").matcher(out);
        assertThat(path.find()).as(out).isTrue();
        return Path.of(path.group(1));
    }

    private static boolean isAlive(long pid) {
        return ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
    }

    /** Reads lines up to the first that matches; returns them all. Fails if there is none. */
    private static String readUntil(BufferedReader in, Predicate<String> last) throws IOException {
        StringBuilder lines = new StringBuilder();
        String line;
        do {
            line = in.readLine();
            assertThat(line).as("after: %s", lines).isNotNull();
            lines.append(line).append('\n');
        } while (!last.test(line));
        return lines.toString();
    }

    private static int exitCode(Process process) throws InterruptedException {
        process.waitFor();
        return process.exitValue();
    }
}
