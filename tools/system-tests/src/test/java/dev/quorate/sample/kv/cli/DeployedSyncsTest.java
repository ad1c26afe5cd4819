package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.testing.Patience;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Counts and delays the system calls with which a replica syncs, in a process with probes and metrics. */
@Tag("long")
class DeployedSyncsTest {
    private static final int WRITES = 300;
    private static final Bytes KEY = Bytes.fromHex("01");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void aWriteTakesOneSyncAndAHungDiskShowsInTheProbes(Protocol protocol) throws Exception {
        LocalCluster.Plan plan =
                LocalCluster.Plan.of(protocol, ProtocolName.smallestCluster(protocol), 1, ReplicaProcess.QUICK_START);
        try (LocalCluster cluster = Experiment.start(plan);
                KvClient kv = cluster.folder().connect(cluster.config(), 0)) {
            ReplicaProcess primary = cluster.replica(new ReplicaId(0));
            ReplicaProcess backup = cluster.replica(new ReplicaId(1));
            put(kv, WRITES);

            // A slow machine adds the syncs of timers, so this only tells one sync from two.
            assertThat(syncsDuring(backup, "delay_enter=1", () -> put(kv, WRITES)))
                    .isBetween(WRITES / 10L, 2L * WRITES - 1);

            syncsDuring(primary, "delay_enter=600s", () -> {
                put(kv, 3);
                await(primary, "ready", "blocked");
                await(primary, "metrics", "quorate_ready 0.0");
                await(backup, "may-stop", "no:");
            });
            await(primary, "metrics", "quorate_ready 1.0");
            await(backup, "may-stop", "yes");
            backup.kill();
            put(kv, 3);
        }
    }

    private static void put(KvClient kv, int times) {
        for (int i = 0; i < times; i++) {
            kv.put(KEY, KEY).join();
        }
    }

    private static void await(ReplicaProcess replica, String path, String text) {
        Patience.eventually()
                .ignoreException(SocketTimeoutException.class)
                .until(() -> replica.get(path), answer -> answer.contains(text));
    }

    private long syncsDuring(ReplicaProcess replica, String injection, Runnable work) throws Exception {
        Path trace = directory.resolve("trace");
        Process strace = new ProcessBuilder(
                        "env",
                        "strace",
                        "-f",
                        "-etrace=fsync,fdatasync",
                        "-einject=fsync,fdatasync:" + injection,
                        "-o" + trace,
                        "-p" + replica.pid())
                .start();
        try {
            String first = String.valueOf(strace.errorReader().readLine());
            assumeTrue(first.contains("attached"), first);
            work.run();
        } finally {
            strace.toHandle().destroy();
            strace.waitFor();
        }
        return Files.readAllLines(trace).stream()
                .filter(line -> line.contains("sync("))
                .count();
    }
}
