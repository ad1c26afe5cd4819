package dev.quorate.sample.guest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.TestCluster;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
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
    private final TestCluster cluster = TestCluster.of(
                    () -> Toolbox.service(ToolboxRules.forNewCluster().openToAll()))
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

    private void launch(Class<?> main, List<String> options, String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        all.addAll(options);
        ProcessBuilder builder = Programs.java(main, all, arguments)
                .directory(temporary.toFile())
                .redirectErrorStream(true)
                .redirectOutput(temporary.resolve("output").toFile());
        builder.environment().put("LOG_LEVEL", "INFO");
        process = builder.start();
    }

    private String output() throws IOException {
        return Files.readString(temporary.resolve("output"));
    }

    private void assertWorks(Class<?> main, List<String> options, String... arguments) throws Exception {
        launch(main, options, arguments);
        assertThat(process.waitFor()).as(output()).isZero();
        assertThat(output()).contains("done");
        assertThat(cluster.folder().storeDirectory(0).resolve("map-rocksdb")).isDirectory();
    }

    @Test
    void redeploymentsWorkAndLeaveNoClassLoaderBehind() throws Exception {
        assertWorks(Container.class, List.of("-XX:SoftRefLRUPolicyMSPerMB=0"), "5", folder(), "works");
    }

    @Test
    void rocksDbLoadsWithoutATemporaryDirectory() throws Exception {
        assertWorks(Application.class, List.of("-Djava.io.tmpdir=" + temporary.resolve("missing")), folder(), "works");
        assertThat(cluster.folder().storeDirectory(0)).isDirectoryNotContaining("glob:**quorate-rocksdb*");
    }

    @Test
    void aRocksDbThatDoesNotLoadRefusesTheStartAndLeavesNoMapOnTheHeap() throws Exception {
        launch(Application.class, List.of("-Dos.arch=riscv32"), folder(), "works");
        assertThat(process.waitFor()).isNotZero();
        assertThat(output()).contains("-Dquorate.rocksdb=false");
        assertWorks(Application.class, List.of(), folder(), "works");
    }

    @Test
    void aLeaseIsKeptThoughTheApplicationBlocksJavasPools() throws Exception {
        assertWorks(Application.class, List.of("-XX:ActiveProcessorCount=4"), folder(), "blocks-pools");
    }

    @Test
    void aReplicaAndAClientCanStartAgainAfterTheHeapWasFull() throws Exception {
        assertWorks(Application.class, List.of("-Xmx64m", "-Xlog:class+init:file=classes"), folder(), "fills-heap");

        assertThat(List.of(Files.readString(temporary.resolve("classes")).split("'", -1)))
                .as("the classes that a failure needs are initialised before the first call")
                .containsSubsequence(
                        "org/slf4j/event/Level", "sun/security/ssl/Alert", "dev/quorate/transport/client/Watchdog");
    }

    @Test
    void aJavaThatForbidsEd25519InTlsIsNamed() throws Exception {
        launch(Application.class, List.of("-Djdk.tls.client.SignatureSchemes=rsa_pss_rsae_sha256"), folder(), "works");
        Patience.eventually().until(() -> output().contains("must allow TLS 1.3 with Ed25519"));
    }
}
