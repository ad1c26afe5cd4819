package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Patience;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives the starter's manifest to Kubernetes itself. */
@Tag("long")
class KubernetesTest {
    private static final String READY = """
        {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}""";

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

    private void becomesReady(int replica) {
        Patience.eventually()
                .until(() -> plane.succeeds(
                        "patch", "pod", pod(replica), "--subresource", "status", "--type", "merge", "-p", READY));
    }

    private void awaitHealthy(int pods) {
        String expected = pods + " " + (pods - 3);
        Patience.eventually()
                .until(() -> plane.kubectl(
                                "get",
                                "pdb",
                                "seats",
                                "-o",
                                "jsonpath={.status.currentHealthy} {.status.disruptionsAllowed}")
                        .equals(expected));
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
