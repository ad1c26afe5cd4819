package dev.quorate.project;

import static dev.quorate.project.DeployFiles.composeService;
import static dev.quorate.project.DeployFiles.instructions;
import static dev.quorate.project.DeployFiles.kubernetes;
import static dev.quorate.project.DeployFiles.pod;
import static dev.quorate.project.DeployFiles.unit;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.project.DeployFiles.Node;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The starter's deploy files fit together, and have the settings whose effect only an engine could show. */
class DeployFilesTest {
    private static final String MEMBERS_PORT = "17000";
    private static final String HTTP_PORT = "17100";
    private static final String KV_OPTIONS = "tools/kv/src/main/resources/dev/quorate/sample/kv/cli/local/";

    @Test
    void theBenchmarksUseTheStartersCollector() throws IOException {
        assertThat(options("starter/java.options")).containsSequence(options(KV_OPTIONS + "collector.options"));
    }

    private static List<String> options(String file) throws IOException {
        return Files.readAllLines(Sources.ROOT.resolve(file)).stream()
                .filter(line -> line.startsWith("-"))
                .toList();
    }

    @Test
    void theImageHasAFullNameAndAVolumeThatItsUserOwns() {
        assertThat(instructions("FROM")).singleElement().asString().matches("docker\\.io/library/.+:.+");
        assertThat(instructions("USER")).containsExactly("10001:10001");
        assertThat(instructions("RUN")).anyMatch(run -> run.matches("install -d -o 10001 .* /data"));
        assertThat(instructions("EXPOSE")).containsExactly(MEMBERS_PORT + " " + HTTP_PORT);
        assertThat(pod(2).at("securityContext.runAsUser").text()).isEqualTo("10001");
    }

    @Test
    void theGuideHasTheCommandsOfTheManifests() {
        assertThat(Pages.text("docs/operate/kubernetes.md"))
                .contains(String.join("\n", DeployFiles.header("kubernetes.yaml")));
        assertThat(Pages.lines("docs/operate/kubernetes-tools.md"))
                .containsAll(DeployFiles.header("kubernetes-tools.yaml").stream()
                        .filter(command -> !command.endsWith("verify /data"))
                        .toList());
    }

    @Test
    void aPodSeesOnlyTheSecretsOfItsOwnReplica() {
        assertThat(kubernetes("StatefulSet", 2).at("spec.replicas").text()).isEqualTo("1");
        assertThat(pod(2).at("volumes").items().stream()
                        .map(volume -> volume.at("secret.secretName").value())
                        .filter(name -> name != null))
                .containsExactly("seats-2", "seats-2-first-start");
        assertThat(pod(2).at("automountServiceAccountToken").value()).isEqualTo(false);
    }

    @Test
    void kubernetesNeverStopsAReplicaByItselfWhileAnotherIsDown() {
        assertThat(kubernetes("StatefulSet", 2).at("spec.updateStrategy.type").text())
                .isEqualTo("OnDelete");
        Node budget = kubernetes("PodDisruptionBudget", 2);
        assertThat(budget).as("one for all replicas").isEqualTo(kubernetes("PodDisruptionBudget", 3));
        assertThat(budget.at("spec.minAvailable").text()).isEqualTo("3");
        assertThat(budget.at("spec.selector.matchLabels.app"))
                .isEqualTo(kubernetes("StatefulSet", 2).at("spec.template.metadata.labels.app"));
    }

    @Test
    void membersReachAPodBeforeItIsReadyAndOnlyMonitoringReachesItsPages() {
        Node service = kubernetes("Service", 2).at("spec");
        assertThat(service.at("selector"))
                .isEqualTo(kubernetes("StatefulSet", 2).at("spec.template.metadata.labels"));
        assertThat(service.at("publishNotReadyAddresses").value()).isEqualTo(true);
        assertThat(service.at("ports").items())
                .map(port -> port.at("port").text())
                .containsExactly(MEMBERS_PORT);
        assertThat(pod(2).at("containers.0.ports").items())
                .map(port ->
                        port.at("name").text() + " " + port.at("containerPort").text())
                .containsExactly("members " + MEMBERS_PORT, "http " + HTTP_PORT);
        assertThat(kubernetes("NetworkPolicy", 2).at("spec.ingress").items())
                .filteredOn(rule -> rule.at("from").value() == null)
                .map(rule -> rule.at("ports").text())
                .containsExactly("[{port=" + MEMBERS_PORT + "}]");
    }

    @Test
    void bothContainersRunTheChosenImageAndTheReplicaCanUnpackRocksDb() {
        assertThat(List.of(pod(2).at("initContainers.0.image"), pod(2).at("containers.0.image")))
                .containsOnly(new Node(DeployFiles.IMAGE));
        assertThat(pod(2).at("containers.0.volumeMounts").items())
                .map(mount -> mount.at("mountPath").text())
                .containsExactly("/data", "/tmp");
    }

    @Test
    void composeRunsTheImageOfTheContainerfileAndBuildsNothing() {
        for (String name : List.of("seats-0", "seats-1", "seats-2", "seats-3", "operator")) {
            Node service = composeService(name);
            assertThat(DeployFiles.read("Containerfile"))
                    .contains("-t " + service.at("image").text() + " ");
            assertThat(service.at("build").value()).isNull();
            if (name.startsWith("seats-")) {
                assertThat(service.at("command").texts())
                        .startsWith("replica", "/data", name.substring("seats-".length()));
                assertThat(service.at("restart").text()).isEqualTo("on-failure");
                assertThat(service.at("ports").texts()).allMatch(port -> port.matches("127.0.0.1:\\d+:" + HTTP_PORT));
            }
        }
    }

    @Test
    void theStartersCommandLineIsTheOneThatTheGuideShows() {
        assertThat(Sources.read(Sources.ROOT.resolve("starter/src/main/java/com/example/seats/Main.java")))
                .contains("""
                    System.exit(OperatorCommand.execute("seats", Main::service, List.of(new GatewayCommand(Seats.class)), args));
                    """);
    }

    @Test
    void systemdRestartsAReplicaOnlyWhenThatCanHelp() {
        assertThat(unit("Restart")).containsExactly("on-failure");
        assertThat(unit("RestartPreventExitStatus")).containsExactly("2");
        assertThat(unit("EnvironmentFile")).singleElement().asString().contains("%i");
        assertThat(unit("MemoryDenyWriteExecute")).as("Java cannot run with it").isEmpty();
        assertThat(DeployFiles.read("seats@.service"))
                .containsPattern("useradd .* " + unit("User").get(0) + "\n");
    }

    @Test
    void systemdRatesTheUnitAsHardened(@TempDir Path dir) throws Exception {
        Programs.assumeInstalled("systemd-analyze");
        Path file = Files.writeString(dir.resolve("seats@2.service"), DeployFiles.read("seats@.service"));
        // The threshold is ten times the exposure, which is 9.6 for a unit without any protection.
        assertThat(Programs.run(new ProcessBuilder(
                        "systemd-analyze", "security", "--offline=true", "--threshold=15", file.toString())))
                .contains("Overall exposure level")
                .doesNotContain("Unknown key", "ignoring");
    }
}
