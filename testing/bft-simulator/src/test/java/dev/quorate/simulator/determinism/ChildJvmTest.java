package dev.quorate.simulator.determinism;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.StateMap;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.workload.SimService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Tag("long")
class ChildJvmTest {
    private static final class Zones extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            state.put(
                    Bytes.fromHex("2a"),
                    Bytes.wrap(ZoneId.systemDefault().getId().getBytes(StandardCharsets.UTF_8)));
            return new byte[0];
        }
    }

    private static Simulation simulation(Supplier<ReplicatedService> services) {
        return Simulation.of(services, SimService::randomOperation).mild().replicas(4);
    }

    private static void assertFailsUnlessInOneJvm(Supplier<ReplicatedService> services, String reason) {
        assertThatThrownBy(() -> simulation(services).requireHolds(1))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("cannot be checked", reason, "inOneJvm()");
        simulation(services).inOneJvm().requireHolds(1);
    }

    @Test
    void aSingleRunOfAWrappedByteLevelServiceIsCompared() {
        Simulation simulation = simulation(() -> new ForwardingService(new Zones()) {});

        assertThat(simulation.run(1).report(0)).contains("diverged", "the key 0x2a differs", "time zone", "run(1)");
        assertThat(simulation.inOneJvm().run(1).holds()).isTrue();
    }

    @Test
    void withoutAJavaCommandTheSimulationFails(@TempDir Path empty) {
        simulation(Zones::new).inOneJvm().requireHolds(1); // The JDK loads what it needs from its true home.
        String home = System.setProperty("java.home", empty.toString());
        try {
            assertFailsUnlessInOneJvm(Zones::new, "Cannot run program");
        } finally {
            System.setProperty("java.home", home);
        }
    }

    @Test
    void aFactoryThatNeedsAResourceFailsTheSimulation() {
        Thread thread = new Thread(() -> {});

        assertFailsUnlessInOneJvm(
                () -> thread.isAlive() ? new SimService() : new Zones(), "cannot be copied: java.lang.Thread");
    }

    @Test
    void aChildLeavesNoFiles(@TempDir Path folder) throws Exception {
        Path note = folder.resolve("note");
        ChildReplay.Task task = task(() -> {
            try {
                Files.writeString(
                        note, Files.createTempFile("litter", "").getParent().toString());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            Runtime.getRuntime().halt(3);
            return new Zones();
        });

        assertThatThrownBy(() -> ChildJvm.run(task, Duration.ofHours(1))).hasMessageContaining("exited with 3");
        assertThat(Path.of(Files.readString(note))).doesNotExist();
    }

    @Test
    void aChildThatNeverEndsIsKilled() throws Exception {
        ChildReplay.Task task = task(() -> {
            while (true) {
                System.out.println("noise");
            }
        });

        assertThatThrownBy(() -> ChildJvm.run(task, Duration.ofSeconds(2))).isInstanceOf(TimeoutException.class);
        assertThat(ProcessHandle.current().children()).isEmpty();
    }

    private static ChildReplay.Task task(ReplaySubject subject) throws IOException {
        return new ChildReplay.Task(new ObjectCopy(subject), List.of(), Machine.CONTROL, Map.of(), List.of());
    }
}
