package dev.quorate.sample.kv.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.JournalReplay;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class ReplayProcessesTest {
    private static final int BOXES = 150_000;
    private static final int CALLS = 100_000;
    private static final int CALLERS = 100;

    @TempDir
    private Path directory;

    private final List<Process> processes = new ArrayList<>();

    /** Prints the summary after a replay: {@code Laptop BACKUP EXPORT}. */
    static final class Laptop {
        private Laptop() {}

        public static void main(String[] args) throws IOException {
            try (LocalClient client = LocalClient.open(Path.of(args[0]), Bank.service(false));
                    JournalReplay replay = client.replay(Path.of(args[1]))) {
                replay.runToEnd();
                System.out.println(ObjectClient.of(Bank.class, client).summary());
            }
        }
    }

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    private Process launch(String heap, Class<?> program, Object first, Object second, Path log) throws IOException {
        ProcessBuilder command = Programs.java(
                program, List.of("-Xmx" + heap, "-XX:TieredStopAtLevel=1"), first.toString(), second.toString());
        command.environment().put("LOG_LEVEL", "INFO");
        Process process =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        processes.add(process);
        return process;
    }

    private String replay(Path backup, Path export) throws Exception {
        Path log = directory.resolve("laptop.log");
        int exitCode = launch("96m", Laptop.class, backup, export, log).waitFor();
        assertThat(exitCode).as("%s", Files.readString(log)).isZero();
        return Files.readString(log);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void timersRandomnessAndAMigrationReplayToTheSameState(Protocol protocol) throws Exception {
        try (TestCluster files = TestCluster.of(() -> Bank.service(false))
                .protocol(protocol)
                .versions(Versions.newest(0))
                .manualStart()
                .open()) {
            for (int id = 0; id < files.config().n(); id++) {
                launch("256m", Bank.class, files.folder().path(), id, directory.resolve(id + ".log"));
            }
            Production production = new Production(files.folder(), files.client(0));
            production.bank().reward("ann", Duration.ofSeconds(2));
            Production.run("status", files.folder().path(), "--healthy", "--timeout", Patience.LIMIT.toSeconds());
            Path backup = production.backUp(directory.resolve("backup"));
            production.work();
            Path export = production.export(directory.resolve("export"));
            String summary = production.bank().summary();
            stop();

            assertThat(replay(backup, export)).contains(summary);
        }
    }

    @Test
    void manyCallsReplayOnAStateLargerThanTheHeap() throws Exception {
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try (TestCluster cluster =
                TestCluster.of(() -> Bank.service(false)).replicas(1).open()) {
            Production production = new Production(cluster.folder(), cluster.client(0));
            Bank bank = production.bank();
            for (int box = 0; box < BOXES; box += 500) {
                bank.fillVault(box, 500);
            }
            Path backup = production.backUp(directory.resolve("backup"));
            CompletableFuture.allOf(new Random(1)
                            .ints(CALLS, 0, BOXES)
                            .mapToObj(box -> CompletableFuture.runAsync(() -> bank.fillVault(box, 1), callers))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();

            assertThat(Files.size(backup)).isGreaterThan(140L << 20);
            assertThat(replay(backup, production.export(directory.resolve("export"))))
                    .contains(bank.summary(), "Progress: ");
        } finally {
            callers.shutdownNow();
        }
    }
}
