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
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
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
        return Simulation.ofRegisters().with(Feature.UPGRADES).protocol(protocol);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void theServiceMigratesUnderFaults(Protocol protocol) {
        Set<Integer> versions = new TreeSet<>();

        Simulation simulation = upgrading(protocol)
                .with(Feature.PREVIOUS_LEVEL)
                .watchedBy(world -> world.observe(observation -> {
                    if (observation instanceof Observation.Began epoch) {
                        versions.add(epoch.config().versions().service());
                    }
                }));

        Seeds.of(simulation).first(run -> versions.containsAll(Set.of(0, 1, 2)));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void anOldLevelIsRaisedUnderFaults(Protocol protocol) {
        Seeds.of(upgrading(protocol).with(Feature.AWAITED_RAISE)).firstReaching(Situation.CALL_AWAITS_RAISE);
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

        Seeds seeds = Seeds.of(
                Seeds.only(Protocol.MINBFT, Feature.CHANGES, Feature.UPGRADES).cores(broken));

        assertThat(seeds.firstViolation().invariant()).isEqualTo("linearizability");
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void checkpointRequestsAndWatchesHoldAcrossMigrations(Protocol protocol) {
        upgrading(protocol).with(Feature.CHECKPOINT_REQUESTS, Feature.WATCHES).requireHolds(9);
    }
}
