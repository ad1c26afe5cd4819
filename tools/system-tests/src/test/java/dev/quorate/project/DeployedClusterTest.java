package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Versions;
import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Parties found a cluster of the starter, and each runs its replica with another deploy file, as the guide to deploying says. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class DeployedClusterTest {
    private static Path jar;

    @TempDir
    private Path dir;

    private final List<Host> hosts = new ArrayList<>();
    private Hosts.Compose compose;

    @BeforeAll
    static void buildTheStarter(@TempDir Path folder) throws IOException {
        jar = StarterJar.build(folder);
    }

    @AfterEach
    void stopAll() {
        hosts.forEach(Host::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pbft", "minbft"})
    void eachFileStartsItsReplicaAgainAlsoWithANewKey(String protocol) throws Exception {
        found(protocol);
        for (Host host : hosts) {
            host.start();
        }
        hosts.forEach(Host::awaitReady);
        assertThat(book("12A", "ann")).endsWith("true");

        for (Host host : hosts.subList(0, 3)) {
            rotateKey(host);
        }
        assertThat(book("12A", "bob")).endsWith("false");
        operator("status", "/data", "--healthy", "--timeout", "120");
        hosts.get(3).restart(); // The fingerprint with which it joined stays valid.
        if (protocol.equals("minbft")) { // PBFT cannot spare one of four.
            remove(hosts.get(2));
        }
    }

    private void rotateKey(Host host) throws Exception {
        String next = host.key() + ".next";
        String publicKey =
                lastLine(operator("keys", "new", host.party.resolve(next).toString()));
        host.give(next);
        host.restart();
        operator("keys", "rotate", "/data", "replica-" + host.number, "--key", publicKey);
        Patience.eventually().until(() -> !Files.exists(host.data().resolve(next)));

        host.restart(); // A pod's Secret and ConfigMap still have the old key and the old configuration.
        assertThat(host.data().resolve(host.key())).hasSameTextualContentAs(host.party.resolve(next));
        assertThat(host.data().resolve(next)).doesNotExist();
        assertThat(host.data().resolve("replica-" + host.number + ".new")).doesNotExist();
    }

    /** Neither exit code makes systemd start it again. */
    private void remove(Host host) throws Exception {
        operator("members", "remove", "/data", "" + host.number, "--keep-backup");
        assertThat(host.awaitExit()).as(host.log()).isZero();
        host.start();
        assertThat("" + host.awaitExit())
                .as(host.log())
                .isIn("0", DeployFiles.unit("RestartPreventExitStatus").get(0));
        assertThat(host.log()).containsAnyOf("seats: ", "is no member").doesNotContain("\tat ");
    }

    @Test
    void theStarterRestoresItsBackupIntoAPod() throws Exception {
        compose = new Hosts.Compose(0, party(0), jar);
        hosts.add(compose);
        operator("init", "/data", "--clients", "1", "--addresses", Ports.address());
        ClusterFolder folder = new ClusterFolder(compose.data());
        Files.writeString(
                folder.configFile(),
                folder.config().withLimits(Patience.limits()).toYaml());
        compose.start();
        compose.awaitReady();
        book("12A", "ann");
        String backup = dir.resolve("seats.backup").toString();
        assertThat(operator("backup", "/data", backup)).contains("Wrote and verified");
        book("12B", "bob");
        compose.close();
        followInContainer(compose, dir, "seats() ", "seats backup /data");

        Path old = Files.move(compose.data(), dir.resolve("old"));
        operator("restore", "/data", backup, dir.resolve("ann.backup").toString(), "--from", old.toString());
        Hosts.Pod pod = new Hosts.Pod(0, compose.data(), jar);
        hosts.add(pod);
        pod.install();
        Files.createFile(pod.root.resolve("first-start/restored"));
        FutureTask<Void> started = new FutureTask<>(() -> {
            pod.start();
            return null;
        });
        new Thread(started).start();
        Patience.eventually().until(() -> Files.exists(pod.data().resolve("given/" + pod.key())));
        assertThat(started).as("it waits for the store").isNotDone();
        followInContainer(pod, pod.party, "tar -cf - store-2");
        started.get();
        pod.awaitReady();
        assertThat(operator("call", "/data", "booked")).contains("{\"12A\":\"ann\",\"12B\":\"bob\"}");
        assertThat(operator("restore", "--help")).contains("Usage: seats restore");
    }

    /** Runs the guide's commands that begin like this, for replica 0. What they ask of a container happens on the host. */
    private static void followInContainer(Host host, Path folder, String... beginnings) throws IOException {
        List<String> commands = Pages.text("docs/operate/kubernetes-tools.md")
                .lines()
                .map(String::strip)
                .filter(line -> Stream.of(beginnings).anyMatch(line::startsWith))
                .map(line -> line.replace("store-2", "store-0").replaceAll("kubectl .* -- ", ""))
                .toList();
        assertThat(commands).hasSameSizeAs(beginnings);
        Programs.run(
                host.local(List.of("sh", "-c", String.join("\n", commands))).directory(folder.toFile()));
    }

    @Test
    void aRestoredClusterLeavesTheOldVolumeAlone() throws Exception {
        Hosts.Pod pod = new Hosts.Pod(0, Files.createDirectory(party(0)), jar);
        Files.writeString(pod.party.resolve("cluster.yaml"), "old");
        Files.writeString(pod.party.resolve(pod.key()), "old");
        pod.install();
        pod.prepare();
        for (String file : List.of("cluster.yaml", pod.key())) {
            Files.writeString(pod.party.resolve(file), "new");
            pod.give(file);
        }

        assertThatThrownBy(pod::prepare).hasMessageContaining("give the volume a new name");
        assertThat(pod.data().resolve("cluster.yaml")).hasContent("old");
        assertThat(pod.data().resolve(pod.key())).hasContent("old");

        Files.delete(pod.root.resolve("first-start/new"));
        pod.prepare();
        assertThat(pod.data().resolve("cluster.yaml")).as("an ordinary update").hasContent("new");
    }

    /** A VPN or a name server may come up after the unit. */
    @ParameterizedTest
    @CsvSource({
        "replica, seats@.service, 127.0.0.1", "replica, seats@.service, late.invalid",
        "gateway, seats-gateway.service, 127.0.0.1", "gateway, seats-gateway.service, late.invalid"
    })
    void anAddressThatIsNotAvailableIsReportedAndRetried(String command, String unit, String host) throws Exception {
        String data = dir.resolve("data").toString();
        Programs.run(Programs.java(
                jar.toString(), "com.example.seats.Main", List.of(), "init", data, "--addresses", Ports.address()));
        List<String> noNames = List.of("-Djdk.net.hosts.file=" + Files.createFile(dir.resolve("hosts")));
        try (ServerSocket taken = Ports.listen()) {
            String address = host + ":" + taken.getLocalPort();
            Process server = Programs.java(
                            jar.toString(), "com.example.seats.Main", noNames, command, data, "--http", address)
                    .redirectErrorStream(true)
                    .redirectOutput(dir.resolve("log").toFile())
                    .start();

            assertThat(server.waitFor()).isOne();
            assertThat(DeployFiles.valuesOf("RestartPreventExitStatus=", unit)).containsExactly("2");
            assertThat(Sources.read(dir.resolve("log")))
                    .contains("cannot listen at " + address)
                    .doesNotContain("\tat ");
        }
    }

    /** The party of replica 1 has the only client and the only administrator. A fourth replica runs without a deploy file. */
    private void found(String protocol) throws Exception {
        compose = new Hosts.Compose(1, party(1), jar);
        Path common = dir.resolve("common");
        List<String> found = new ArrayList<>(List.of("found", "--threshold=1", common.toString()));
        for (int number = 0; number < 4; number++) {
            String name = party(number).getFileName().toString();
            String roles = number == 1 ? "replica,client,admin" : "replica";
            List<String> card = new ArrayList<>(List.of(
                    "card", party(number).toString(), name, Ports.address(), "--protocol", protocol, "--roles", roles));
            if (protocol.equals("minbft")) {
                card.addAll(List.of("--usig", "ed25519"));
            }
            operator(card.toArray(String[]::new));
            found.add(party(number).resolve(name + ".card").toString());
        }
        operator(found.toArray(String[]::new));
        ClusterFolder folder = new ClusterFolder(common);
        ClusterConfig config = folder.config().withLimits(Patience.limits());
        assertThat(config.versions().level()).isEqualTo(Versions.newestLevel());
        Files.writeString(folder.configFile(), config.toYaml());
        String fingerprint = Fingerprint.of(config, common).toString();

        hosts.addAll(List.of(new Hosts.Pod(0, party(0), jar), compose, new Hosts.Systemd(2, party(2), jar)));
        for (Host host : hosts) {
            Host.copy(folder.configFile(), host.party);
            operator("join", host.party.toString(), "--fingerprint", fingerprint);
            host.install();
        }
        compose.give("client-0.key");
        compose.give("admin-0.key");
        Host.copy(folder.configFile(), party(3));
        hosts.add(new Hosts.Plain(3, party(3), jar, fingerprint));
    }

    private Path party(int number) {
        return dir.resolve("party-" + number);
    }

    private String book(String seat, String name) throws IOException {
        return operator("call", "/data", "book", "{\"seat\": \"%s\", \"name\": \"%s\"}".formatted(seat, name));
    }

    private String operator(String... arguments) throws IOException {
        return compose.run(arguments);
    }

    private static String lastLine(String output) {
        return output.substring(output.lastIndexOf('\n') + 1);
    }
}
