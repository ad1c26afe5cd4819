package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Protocol;
import dev.quorate.core.client.ClientParts;
import dev.quorate.core.client.protocol.ClientProtocol;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.simulator.fault.FaultyReplica;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.observation.Situation;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs in which clients watch the map. */
final class WatchRunsTest {
    /** A client that believes the changes which a single replica reports. */
    private static final class Credulous implements CoreFactory {
        @Override
        public ClientCore client(ClusterConfig config, Identity identity, long session) {
            ClientCore core = ClientCore.create(config, identity, session);
            ClientParts parts = new ClientParts() {
                @Override
                public int watchQuorum(QuorumSystem quorums) {
                    return 1;
                }
            };
            return new ClientCore(
                    core.id(),
                    core.validator(),
                    new ClientProtocol(config, core.id(), session, core.sealer(), parts),
                    core.sealer());
        }
    }

    private static boolean isSmallWithALiar(RunPlan plan) {
        return plan.clients().size() == 1
                && plan.clients().get(0).operations() > 10
                && plan.byzantineClients() == 0
                && plan.changes().isEmpty()
                && plan.faulty().stream().anyMatch(replica -> replica.nature() == FaultyReplica.Nature.BYZANTINE);
    }

    @Test
    @Tag("long")
    void aLiarDeceivesOnlyAClientThatBelievesOneReplica() {
        Simulation simulation = Simulation.ofRegisters().withWatches().mild().replicas(4);
        Simulation credulous =
                Simulation.ofRegisters().withWatches().mild().replicas(4).cores(new Credulous());
        SimulationResult deceived = LongStream.range(0, 1000)
                .filter(seed -> isSmallWithALiar(simulation.plan(seed)))
                .limit(6)
                .mapToObj(credulous::run)
                .filter(run -> run.violation().isPresent())
                .findFirst()
                .orElseThrow();

        SimulationResult result = simulation.run(deceived.seed().value()).requireHolds();

        assertThat(result.coverage().ofMark(Situation.WATCH_REPORTS_CHANGES)).isPositive();
        assertThat(result.coverage().ofMark(Situation.WATCH_REPORTS_GAP)).isZero();
        assertThat(result.replay()).contains("--with map,watches");
        assertThat(deceived.violation())
                .hasValueSatisfying(
                        violation -> assertThat(violation.invariant()).isEqualTo("true-watches"));
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void watchesHoldUnderFaultsAndChanges(Protocol protocol) {
        Simulation.ofRegisters().withWatches().manyChanges().protocol(protocol).requireHolds(12);
    }
}
