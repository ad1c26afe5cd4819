package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.simulator.check.Observation;
import dev.quorate.simulator.node.CoreFactory;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs in which the level and the version of the service are raised. */
final class UpgradeRunsTest {
    /** Runs each migration so many times. */
    private record Repeating(ReplicatedService service, int times) implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) throws Exception {
            return service.execute(operation);
        }

        @Override
        public ReadResult read(Operation operation) throws Exception {
            return service.read(operation);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            service.snapshot(out);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            service.restore(in);
        }

        @Override
        public int newestServiceVersion() {
            return service.newestServiceVersion();
        }

        @Override
        public void migrateToVersion(int version) throws Exception {
            for (int i = 0; i < times; i++) {
                service.migrateToVersion(version);
            }
        }
    }

    private static Simulation upgrading(Protocol protocol) {
        return Simulation.ofRegisters().manyChanges().protocol(protocol);
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 31", "MINBFT, 22", "MINBFT, 4"})
    @Tag("long")
    void theServiceMigratesUnderFaults(Protocol protocol, long seed) {
        Set<Integer> versions = new TreeSet<>();

        upgrading(protocol)
                .watchedBy(world -> world.observe(observation -> {
                    if (observation instanceof Observation.Began epoch) {
                        versions.add(epoch.config().versions().service());
                    }
                }))
                .run(seed)
                .requireHolds();

        assertThat(versions)
                .as("Seed %d no longer migrates twice. Replace it by a seed that does", seed)
                .contains(0, 1, 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @Tag("long")
    void aMigrationThatDoesNotRunOnceIsFoundEvenIfAllReplicasAgree(int times) {
        CoreFactory broken = new CoreFactory() {
            @Override
            public ReplicaCore replica(
                    ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
                return PRODUCTION.replica(config, identity, new Repeating(service, times), usig);
            }
        };

        SimulationResult result = upgrading(Protocol.MINBFT).cores(broken).run(22);

        assertThat(result.violation())
                .hasValueSatisfying(
                        violation -> assertThat(violation.invariant()).isEqualTo("linearizability"));
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void proofsAndWatchesHoldAcrossMigrations(Protocol protocol) {
        Simulation simulation = upgrading(protocol).withWatches();
        LongStream.range(200, 222)
                .filter(seed -> simulation.plan(seed).raisesVersions())
                .forEach(seed -> simulation.run(seed).requireHolds());
    }
}
