package dev.quorate.project.story;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.project.Daemon;
import dev.quorate.project.story.Machine.Build;
import dev.quorate.sample.kv.cli.Main;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replica processes and a client, each in a network namespace, with real TCP over links that delay and lose packets. */
@Tag("long")
@Isolated
class LossyNetworkTest {
    private static final Duration DELAY = Duration.ofMillis(25);
    private static final double LOSS = 0.02;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path world;

    private final Network.Namespaces network = new Network.Namespaces();
    private final List<Machine> machines = new ArrayList<>();

    @AfterEach
    void switchOff() throws IOException {
        machines.forEach(Machine::close);
        network.close();
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 4", "MINBFT, 3"})
    void noCallOfASharedClientFailsEvenAfterAReplicaDies(Protocol protocol, int n) throws Exception {
        assumeTrue(
                Network.Namespaces.areAvailable() && Router.isAvailable(),
                "network namespaces need Linux, iproute2, /dev/net/tun and root");
        Router router = network.connect(n + 1, DELAY, LOSS);
        List<String> addresses =
                IntStream.range(0, n).mapToObj(network::address).toList();
        ClusterFolder.create(
                world.resolve("cluster"),
                Choices.of(protocol)
                        .withUsig("ed25519", Map.of("counter", "log"))
                        .withLimits(Patience.limits()),
                addresses,
                1,
                Versions.newest(0));
        List<Daemon> replicas = new ArrayList<>();
        for (int id = 0; id < n; id++) {
            Machine site = addMachine("replica-" + id);
            replicas.add(site.start(site.log(), Main.class, "replica ../cluster " + id + " --http 0"));
        }
        Machine office = addMachine("office");

        runLoad(office, "before");
        assertThat(replicas).allMatch(Daemon::isRunning);
        replicas.remove(0).kill();
        runLoad(office, "after");

        assertThat(replicas).allMatch(Daemon::isRunning);
        assertThat(router.lostPackets()).isPositive();
    }

    private Machine addMachine(String name) throws IOException {
        Machine machine = new Machine(name, world, network.enter(machines.size()), new Build(Optional.empty(), false));
        machines.add(machine);
        return machine;
    }

    private void runLoad(Machine office, String prefix) throws IOException, InterruptedException {
        int exitCode = office.start(office.log(), MixedLoad.class, "../cluster " + prefix)
                .process()
                .waitFor();
        assertThat(exitCode)
                .as("the load, with logs in %s:%n%s", world, Files.readString(office.log()))
                .isZero();
    }
}
