package dev.quorate.project;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives the starter's manifests to Kubernetes itself. */
@Tag("long")
class KubernetesTest {
    private static final String READY = """
        {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}""";

    private static final String INITIALIZED = """
        {"status": {"conditions": [{"type": "Initialized", "status": "True"}],
         "initContainerStatuses": [{"name": "files", "state": {"running": {}}}]}}""";

    private ControlPlane plane;

    @Test
    void aDrainUnderAQuotaTakesOneReplicaAtATime(@TempDir Path dir) throws Exception {
        try (ControlPlane started = new ControlPlane(dir)) {
            plane = started;
            plane.start();
            plane.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted");
            plane.kubectl(
                    "create",
                    "quota",
                    "ample",
                    "--hard",
                    "requests.cpu=99,requests.memory=99Gi,limits.cpu=99,limits.memory=99Gi");
            for (int replica = 0; replica < 4; replica++) {
                plane.kubectl(
                        "apply", "--validate=strict", "-f", plane.file("manifest", DeployFiles.manifest(replica)));
            }
            for (int replica = 0; replica < 4; replica++) {
                becomesReady(replica);
            }

            awaitHealthy(4);
            assertThat(evict(3)).isTrue();
            assertThat(evict(2)).as("while the successor of 3 is not ready").isFalse();
            becomesReady(3);
            awaitHealthy(4);

            plane.kubectl("scale", "statefulset", "seats-3", "--replicas", "0");
            awaitHealthy(3);
            assertThat(evict(2)).as("while 3 has no pod").isFalse();
        }
    }

    /** Its pod never becomes ready by itself, as if the other firms had yet to deploy. */
    @Test
    void aFirmDeploysAndRestoresItsOneReplicaAsTheGuideSays(@TempDir Path dir) throws Exception {
        try (ControlPlane started = new ControlPlane(dir)) {
            plane = started;
            plane.start();
            plane.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted");
            for (String file : List.of("kubernetes.yaml", "kubernetes-tools.yaml")) {
                plane.file(file, DeployFiles.read(file));
            }
            for (String file : List.of("cluster.yaml", "settings.list", "replica-2.key")) {
                plane.file(file, "");
            }

            follow("--from-literal=new=true\n", pod(2), INITIALIZED);
            assertThat(plane.kubectl("get", "secrets", "-o", "name")).isEqualTo("secret/seats-2");
            becomesReady(2);
            Patience.eventually().until(() -> budget().equals("1 0"));
            assertThat(evict(2)).as("whatever the other firms' replicas do").isFalse();

            follow("-e /CLAIM/d", "seats-tools", READY);
            follow("--replicas=0", "seats-tools", READY);
            assertThat(claimOf("seats-tools")).isEqualTo("data-seats-2-0");
            Patience.eventually().until(() -> budget().equals("0 0"));
            follow("--replicas=1", pod(2), READY);

            follow("--cascade", pod(2), READY);
            follow("restored=true", pod(2), INITIALIZED);
            assertThat(claimOf(pod(2))).isEqualTo("restored-seats-2-0");
            assertThat(plane.kubectl("get", "secrets,pvc", "-o", "name").lines())
                    .containsExactly(
                            "secret/seats-2",
                            "persistentvolumeclaim/data-seats-2-0",
                            "persistentvolumeclaim/restored-seats-2-0");
        }
    }

    /** Runs the guide's block that contains a text, except for its commands in containers. Meanwhile, a pod gets a status. */
    private void follow(String text, String pod, String status) throws Exception {
        String guide = Pages.text("docs/operate/kubernetes.md") + Pages.text("docs/operate/kubernetes-tools.md");
        List<String> commands = Sources.groups("(?ms)^ *```\\w*\n(.*?)^ *```$", guide).stream()
                .filter(block -> block.contains(text))
                .flatMap(String::lines)
                .filter(line -> !line.matches(" *(tar|seats) .*"))
                .toList();
        assertThat(commands).isNotEmpty();
        Process shell = plane.shell(commands).start();
        try {
            Patience.eventually().until(() -> {
                setStatus(pod, status);
                return !shell.isAlive();
            });
            assertThat(shell.exitValue())
                    .as(new String(shell.getInputStream().readAllBytes(), UTF_8))
                    .isZero();
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }
    }

    private String claimOf(String pod) throws IOException {
        return plane.kubectl("get", "pod", pod, "-o", "jsonpath={..claimName}");
    }

    private boolean setStatus(String pod, String status) throws Exception {
        return plane.succeeds("patch", "pod", pod, "--subresource", "status", "--type", "merge", "-p", status);
    }

    private void becomesReady(int replica) {
        Patience.eventually().until(() -> setStatus(pod(replica), READY));
    }

    private void awaitHealthy(int pods) {
        Patience.eventually().until(() -> budget().equals(pods + " " + (pods - 3)));
    }

    /** The numbers of healthy pods and of allowed evictions. */
    private String budget() throws IOException {
        return plane.kubectl(
                "get", "pdb", "seats", "-o", "jsonpath={.status.currentHealthy} {.status.disruptionsAllowed}");
    }

    private boolean evict(int replica) throws Exception {
        String eviction = """
            {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}""".formatted(pod(replica));
        return plane.succeeds(
                "create",
                "--raw",
                "/api/v1/namespaces/default/pods/" + pod(replica) + "/eviction",
                "-f",
                plane.file("eviction", eviction));
    }

    private static String pod(int replica) {
        return "seats-" + replica + "-0";
    }
}
