package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Identity;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.simulator.broken.BrokenCores;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.FaultyReplica;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** That strategies have their effect, and that the checks of their runs can fail. */
final class StrategiesTest {

    private static Simulation on(Protocol protocol) {
        return Seeds.only(protocol, Feature.ATTACKERS, Feature.UNDISTURBED, Feature.STRATEGIES);
    }

    /** The first run in which replica 0 has just these strategies, and nothing else goes wrong. */
    private static SimulationResult run(Simulation simulation, ByzantineKind... kinds) {
        List<FaultyReplica> wanted =
                List.of(new FaultyReplica(new ReplicaId(0), FaultyReplica.Nature.BYZANTINE, List.of(kinds)));
        return Seeds.of(simulation)
                .where(plan -> plan.faulty().equals(wanted))
                .runs()
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aReplicaThatRejoinsEndsOneEpochAfterAnother(Protocol protocol) {
        Map<ReplicaId, Set<Epoch>> epochs = new TreeMap<>();
        Simulation watched = on(protocol)
                .watchedBy(world -> world.observe(observation -> {
                    if (observation instanceof Observation.Began began) {
                        epochs.computeIfAbsent(began.replica(), replica -> new HashSet<>())
                                .add(began.config().epoch());
                    }
                }));

        RunPlan plan = run(watched, ByzantineKind.REJOINS).requireHolds().plan();

        // Replica 0 is the liar. Each of the others has seen two epochs end, so it has begun three.
        for (int correct = 1; correct < plan.replicas(); correct++) {
            assertThat(epochs.get(new ReplicaId(correct))).hasSizeGreaterThanOrEqualTo(3);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CENSORS", "KEEPS_ALL_STARTS", "KEEPS_ANOTHER_START", "KEEPS_OWN_START", "LEAVES_GAP"})
    @Tag("long")
    void aPrimaryIsReplacedForIt(ByzantineKind kind) {
        Coverage coverage = run(on(Protocol.MINBFT), kind).requireHolds().coverage();

        assertThat(coverage.ofNotices(Notice.ViewEntered.class)).isPositive();
    }

    @Test
    @Tag("long")
    void aPrimaryThatFillsItsQuotaStopsItsOwnStream() {
        Coverage coverage = run(
                        on(Protocol.MINBFT),
                        ByzantineKind.HELPS_NOBODY,
                        ByzantineKind.FILLS_QUOTA,
                        ByzantineKind.KEEPS_OWN_START)
                .requireHolds()
                .coverage();

        assertThat(coverage.ofNotices(Notice.ViewEntered.class)).isPositive();
    }

    @Test
    @Tag("long")
    void aStoreThatKeepsEverythingIsCaught() {
        Simulation broken = on(Protocol.PBFT).cores(BrokenCores.notSaying(Effect.Discard.class::isInstance));

        assertThat(run(broken, ByzantineKind.HELPS_NOBODY).violation().map(Violation::invariant))
                .contains("bounded-store");
    }

    @Test
    @Tag("long")
    void aReplicaThatRepeatsAVoteForEverIsCaught() {
        Simulation broken = on(Protocol.MINBFT).cores(new CoreFactory() {
            @Override
            public ReplicaCore replica(
                    ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
                ReplicaCore right = CoreFactory.super.replica(config, identity, service, usig);
                return new ReplicaCore(
                        right.id(),
                        right.validator(),
                        new Repeating(right.protocol()),
                        right.service(),
                        right.sealer());
            }
        });

        assertThat(run(broken, ByzantineKind.CENSORS).violation().map(Violation::invariant))
                .contains("quiet");
    }

    /** Sends its last COMMIT again with each STATUS. */
    private static final class Repeating implements ReplicaProtocol {
        private final ReplicaProtocol right;
        private Optional<Effect> lastVote = Optional.empty();

        Repeating(ReplicaProtocol right) {
            this.right = right;
        }

        @Override
        public List<Effect> handle(Event event) {
            List<Effect> all = new ArrayList<>();
            for (Effect effect : right.handle(event)) {
                if (broadcasts(effect, MinCommit.class)) {
                    lastVote = Optional.of(effect);
                } else if (broadcasts(effect, MinStatus.class)) {
                    lastVote.ifPresent(all::add);
                }
                all.add(effect);
            }
            return all;
        }

        private static boolean broadcasts(Effect effect, Class<? extends Message> type) {
            return effect instanceof Effect.Broadcast broadcast
                    && type.isInstance(broadcast.message().message());
        }

        @Override
        public ProtocolStatus status() {
            return right.status();
        }
    }
}
