package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SignedChange;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Ending;
import dev.quorate.usig.UsigDurability;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** All replicas are correct. A migration has failed, and client 1 keeps sending the signed change. */
@Tag("long")
final class ReplayedChangeTest {
    private static final int SECONDS = 20;

    private static final class CannotMigrate implements ReplicatedService {
        @Override
        public byte[] execute(Operation call) {
            return new byte[] {'k'};
        }

        @Override
        public int newestServiceVersion() {
            return 1;
        }

        @Override
        public void migrateToVersion(int version) {
            throw new IllegalStateException("a mistake in the migration");
        }

        @Override
        public void snapshot(SnapshotWriter out) {}

        @Override
        public void restore(SnapshotReader in) {}
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aCorrectClientKeepsMostOfItsCalls(Protocol protocol) {
        assertThat(100.0 * calls(protocol, 1000) / calls(protocol, 0))
                .as("per cent of the calls")
                .isGreaterThan(60);
    }

    private static long calls(Protocol protocol, int times) {
        Scenario scenario = (protocol == Protocol.PBFT ? Scenario.pbft(4) : Scenario.minbft(3))
                .clients(2)
                .usigs(UsigDurability.LOG)
                .snapshotsTakeUpTo(Duration.ofSeconds(2))
                .cores(new CoreFactory() {
                    @Override
                    public ReplicaCore replica(
                            ClusterConfig config, Identity identity, ReplicatedService unused, ReplicaUsig usig) {
                        return ReplicaCore.create(config, identity, new CannotMigrate(), Optional.of(usig));
                    }
                })
                .start();
        scenario.network(new LinkConditions(10_000_000, 0, 0, 1, 0, 0, 0));
        ClusterConfig config = scenario.config(0);
        SignedChange change = SignedChange.of(
                config,
                ClusterChange.of(config).raiseServiceVersion().next(),
                scenario.members().replicas());
        for (int millis = 0, sent = 0; millis < 1000 * SECONDS; millis += 5) {
            if (scenario.client(0).isIdle()) {
                scenario.client(0).invoke("call");
            }
            if (scenario.client(1).isIdle() && sent++ < times) {
                scenario.client(1).change(change);
            }
            scenario.runFor(Duration.ofMillis(5));
        }
        return scenario.client(0).results().values().stream()
                .filter("k"::equals)
                .count();
    }

    /** The REJOIN and the replay wait for the same delay. */
    @ParameterizedTest
    @CsvSource({
        "PBFT, false, 10",
        "PBFT, true, 10",
        "PBFT, true, 110",
        "MINBFT, false, 10",
        "MINBFT, true, 10",
        "MINBFT, true, 110"
    })
    void aReplicaRejoinsForTheSecondTime(Protocol protocol, boolean replays, long linkMillis) throws Exception {
        Scenario scenario = (protocol == Protocol.PBFT ? Scenario.pbft(4) : Scenario.minbft(3))
                .clients(2)
                .faultyClients(1)
                .usigs(UsigDurability.LOG)
                .cores(new CoreFactory() {
                    @Override
                    public ReplicaCore replica(
                            ClusterConfig config, Identity identity, ReplicatedService unused, ReplicaUsig usig) {
                        return CoreFactory.PRODUCTION.replica(config, identity, new CannotMigrate(), usig);
                    }
                })
                .start();
        scenario.network(new LinkConditions(linkMillis * 1_000_000, 0, 0, 1, 0, 0, 0));
        for (int loss = 1; loss <= 2; loss++) {
            scenario.runFor(Duration.ofSeconds(2));
            scenario.replica(2).crash(Ending.KILLED);
            scenario.replica(2).restart(false);
            ClusterConfig first = scenario.config(0);
            SignedChange change = SignedChange.of(
                    first,
                    ClusterChange.of(first).raiseServiceVersion().next(),
                    scenario.members().replicas());
            for (int millis = 0; millis < 60_000 && scenario.count(Notice.Rejoined.class) < loss; millis += 10) {
                ClusterConfig config = scenario.config(0);
                if (linkMillis > 100 && scenario.client(0).isIdle()) {
                    scenario.client(0).invoke("call");
                }
                if (replays && loss == 2) {
                    Sealer sealer = new Sealer(
                            config.clusterId(),
                            config.epoch().code(),
                            1,
                            SignatureScheme.named(config.signatureScheme())
                                    .signer(scenario.members().clients().get(1).key()));
                    RequestId id =
                            new RequestId(new ClientId(1), 100 + config.epoch().renewals(), 1);
                    scenario.client(1)
                            .send(
                                    sealer.seal(new Request(id, change.encode(), Request.Kind.CHANGE)),
                                    scenario.status(0).primary().value());
                }
                scenario.runFor(Duration.ofMillis(10));
            }
            assertThat(scenario.count(Notice.Rejoined.class))
                    .as(
                            "rejoins in %s; REJOINs executed: %d",
                            scenario.config(0).epoch(), scenario.count(Notice.RejoinExecuted.class))
                    .isEqualTo(loss);
        }
    }
}
