package dev.quorate.sample.guest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.TestCluster;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What docs/build/hosting.md promises, each in a JVM of its own. */
@Tag("long")
class GuestTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.of(() -> Toolbox.service(ToolboxRules.forNewCluster()))
            .replicas(1)
            .manualStart()
            .open();

    @TempDir
    private Path temporary;

    private Process process;

    @AfterEach
    void endProcess() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    private String folder() {
        return cluster.folder().path().toString();
    }

    private void launch(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(temporary.toFile())
                .redirectErrorStream(true)
                .redirectOutput(temporary.resolve("output").toFile());
        builder.environment().put("KV_LOG", "INFO");
        process = builder.start();
    }

    private String output() throws IOException {
        return Files.readString(temporary.resolve("output"));
    }

    private void assertWorks(String... arguments) throws Exception {
        launch(arguments);
        assertThat(process.waitFor()).as(output()).isZero();
        assertThat(output()).contains("done");
        assertThat(cluster.folder().storeDirectory(0).resolve("map-rocksdb")).isDirectory();
    }

    @Test
    void redeploymentsWorkAndLeaveNoClassLoaderBehind() throws Exception {
        assertWorks(
                "-XX:SoftRefLRUPolicyMSPerMB=0",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:GCLockerRetryAllocationCount=1000",
                Container.class.getName(),
                "5",
                folder(),
                "works");
    }

    @Test
    void rocksDbLoadsWithoutATemporaryDirectory() throws Exception {
        assertWorks("-Djava.io.tmpdir=" + temporary.resolve("missing"), Application.class.getName(), folder(), "works");
        assertThat(cluster.folder().storeDirectory(0)).isDirectoryNotContaining("glob:**quorate-rocksdb*");
    }

    @Test
    void aRocksDbThatDoesNotLoadRefusesTheStartAndLeavesNoMapOnTheHeap() throws Exception {
        launch("-Dos.arch=riscv32", Application.class.getName(), folder(), "works");
        assertThat(process.waitFor()).isNotZero();
        assertThat(output()).contains("-Dquorate.rocksdb=false");
        assertWorks(Application.class.getName(), folder(), "works");
    }

    @Test
    void aLeaseIsKeptThoughTheApplicationBlocksJavasPools() throws Exception {
        assertWorks("-XX:ActiveProcessorCount=4", Application.class.getName(), folder(), "blocks-pools");
    }

    @Test
    void aReplicaAndAClientCanStartAgainAfterTheHeapWasFull() throws Exception {
        assertWorks("-Xmx64m", "-Xlog:class+init:file=classes", Application.class.getName(), folder(), "fills-heap");

        assertThat(temporary.resolve("classes"))
                .content()
                .as("the classes that a failure needs are initialised before the first call")
                .containsSubsequence(
                        "'org/slf4j/event/Level'",
                        "'sun/security/ssl/Alert'",
                        "'dev/quorate/transport/client/Watchdog'");
    }

    @Test
    void aJavaThatForbidsEd25519InTlsIsNamed() throws Exception {
        launch("-Djdk.tls.client.SignatureSchemes=rsa_pss_rsae_sha256", Application.class.getName(), folder(), "works");
        Patience.eventually().until(() -> output().contains("must allow TLS 1.3 with Ed25519"));
    }
}
