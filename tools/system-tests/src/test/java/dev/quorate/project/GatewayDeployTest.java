package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.project.DeployFiles.Node;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The starter's deploy files for a gateway fit those for replicas, and their commands start one. */
class GatewayDeployTest {
    private static final String UNIT = "seats-gateway.service";
    private static final String MANIFEST =
            DeployFiles.read("kubernetes-gateway.yaml").replace("IMAGE", DeployFiles.IMAGE);
    private static final Node POD =
            parse(MANIFEST.substring(MANIFEST.lastIndexOf("---"))).at("spec.template");
    private static final Node COMPOSE =
            parse(DeployFiles.read("compose-gateway.yaml")).at("services.gateway");

    @TempDir
    private Path dir;

    private static Node parse(String yaml) {
        return new Node(DeployFiles.yaml().loadFromString(yaml));
    }

    private static String unit(String setting) {
        return DeployFiles.valuesOf(setting + "=", UNIT).get(0);
    }

    @Test
    void theUnitIsRestartedAndHardenedLikeAReplicaButHasAnotherUser() {
        String replica = DeployFiles.read("seats@.service");
        assertThat(DeployFiles.read(UNIT)).endsWith(replica.substring(replica.indexOf("Restart=")));
        assertThat(unit("User")).isNotIn(DeployFiles.unit("User"));
    }

    @Test
    void eachFileAllowsTheTimeForAStopThatTheGuideAsksFor() {
        String seconds = unit("TimeoutStopSec");
        assertThat(Sources.read(Sources.ROOT.resolve("docs/operate/gateways.md")))
                .contains("Allow " + seconds + " seconds");
        assertThat(POD.at("spec.terminationGracePeriodSeconds").text()).isEqualTo(seconds);
        assertThat(COMPOSE.at("stop_grace_period").text()).isEqualTo(seconds + "s");
    }

    @Test
    void theReplicasBudgetDoesNotCountAGateway() {
        assertThat(POD.at("metadata.labels.app"))
                .isNotEqualTo(DeployFiles.kubernetes("PodDisruptionBudget", 0).at("spec.selector.matchLabels.app"));
    }

    @Test
    void composeRunsItLikeAReplicaAndOnlyForThisMachine() {
        for (String key : List.of("image", "user", "volumes", "restart")) {
            assertThat(COMPOSE.at(key))
                    .isEqualTo(DeployFiles.composeService("seats-0").at(key));
        }
        assertThat(COMPOSE.at("ports").texts()).containsExactly("127.0.0.1:8400:8400");
    }

    @Test
    @Tag("long")
    void kubernetesAdmitsItsPodsToARestrictedNamespace() throws Exception {
        try (ControlPlane plane = new ControlPlane(dir)) {
            plane.start();
            plane.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/warn=restricted");
            assertThat(plane.kubectl(
                            "apply",
                            "--validate=strict",
                            "--warnings-as-errors",
                            "-f",
                            plane.file("manifest", MANIFEST)))
                    .contains("deployment.apps/seats-gateway created");
        }
    }

    @Test
    @Tag("long")
    void eachFileStartsAGatewayThatBecomesReady() throws Exception {
        Programs.assumeInstalled("curl");
        Programs.assumeInstalled("openssl");
        StarterJar.build(dir);
        try (TestCluster cluster = TestCluster.of(() -> KeyValueStore.onMap(1000))
                .replicas(1)
                .folder(dir.resolve("party"))
                .open()) {
            cluster.awaitCaughtUp();
            Programs.run(shell("""
                mkdir data keys tls
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout tls/tls.key -out tls/tls.crt
                openssl rand -hex 32 > keys/gateway.token
                cp party/cluster.yaml party/client-0.key keys && chmod 644 keys/* && cp tls/* data
                """));
            Node container = POD.at("spec.containers.0");
            becomesReady(
                    container.at("command.2").text(),
                    container.at("readinessProbe.httpGet.scheme").text());
            becomesReady(
                    "exec " + String.join(" ", COMPOSE.at("entrypoint").texts()) + " "
                            + String.join(" ", COMPOSE.at("command").texts()),
                    "https");
            becomesReady(unit("Environment") + "; exec " + unit("ExecStart"), "http");
        }
    }

    /** Runs a command with this test's folders, and on loopback. */
    private void becomesReady(String command, String scheme) throws Exception {
        int port = Ports.next();
        String local = command.replaceAll("[0-9.]+:8400", "127.0.0.1:" + port)
                .replace("/var/lib/" + unit("StateDirectory"), "data")
                .replaceAll(" /(data|keys|tls)", " $1")
                .replaceAll("/(app|opt/seats)/seats.jar", "seats.jar")
                .replace("/opt/seats", "'" + Sources.ROOT.resolve("starter") + "'")
                .replaceFirst("(/usr/bin/)?java ", "'" + Programs.JAVA + "' -XX:TieredStopAtLevel=1 ");
        Path log = dir.resolve("log");
        Process gateway = shell(local)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            ProcessBuilder probe =
                    shell("curl -fs --noproxy '*' --cacert tls/tls.crt " + scheme + "://localhost:" + port + "/ready");
            Patience.eventually()
                    .until(() -> !gateway.isAlive() || probe.start().waitFor() == 0);
            gateway.destroy();
            assertThat("" + gateway.waitFor()).as(Sources.read(log)).isEqualTo(unit("SuccessExitStatus"));
        } finally {
            gateway.destroyForcibly();
        }
    }

    private ProcessBuilder shell(String script) {
        return new ProcessBuilder("sh", "-ec", script).directory(dir.toFile());
    }
}
