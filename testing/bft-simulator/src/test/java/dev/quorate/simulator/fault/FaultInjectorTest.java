package dev.quorate.simulator.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.journal.Journal;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.workload.SimService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Faults of links and clocks, seen by those whom they hit. */
final class FaultInjectorTest {
    private static final long SECOND = 1_000_000_000;
    private static final int REPLICAS = 4;

    private final World world = new World(
            new Seed(1),
            Members.create(new Seed(1), Protocol.PBFT, SimulatedSignatures.NAME, REPLICAS, 1, Limits.defaults()),
            new NodeTiming(0, 0, 0, 0),
            CoreFactory.PRODUCTION,
            SimService::new,
            new Journal(10));
    private final List<Peer> everybody = new ArrayList<>();
    private final List<String> seen = new ArrayList<>();
    private final FaultInjector injector;

    FaultInjectorTest() {
        for (int i = 0; i < REPLICAS; i++) {
            Peer peer = new Peer.OfReplica(new ReplicaId(i));
            everybody.add(peer);
            world.network().attach(peer, new SimNetwork.Node() {
                @Override
                public void receive(Packet packet, long sentAtNanos) {
                    seen.add(peer + " hears " + packet.from());
                }

                @Override
                public void reconnected(Peer other) {
                    seen.add(peer + " has " + other);
                }

                @Override
                public void disconnected(Peer other) {
                    seen.add(peer + " lost " + other);
                }
            });
        }
        injector = new FaultInjector(
                world,
                everybody,
                peer -> Optional.empty(),
                (peer, ahead) -> seen.add(peer + " is ahead by " + ahead.toHours()));
    }

    private void begin(Fault.Kind kind, long duration, int strength, int... group) {
        List<Peer> members = new ArrayList<>();
        for (int member : group) {
            members.add(everybody.get(member));
        }
        injector.schedule(new Fault(0, kind, 0, duration, members, strength));
    }

    private void runFor(long nanos) {
        long end = world.now() + nanos;
        while (world.scheduler().step(end)) {
            // Whatever is scheduled happens.
        }
    }

    private void everybodySendsToEverybody() {
        for (Peer from : everybody) {
            for (Peer to : everybody) {
                if (!from.equals(to)) {
                    world.network().send(new Packet(from, Bytes.EMPTY), to);
                }
            }
        }
        runFor(SECOND);
    }

    @Test
    void aFlappingLinkBreaksAndComesBackAgainAndAgain() {
        begin(Fault.Kind.FLAPPING_LINKS, 10 * SECOND, 100, 1, 2);
        runFor(20 * SECOND);

        long broken = seen.stream().filter("replica 2 lost replica 1"::equals).count();
        assertThat(broken).isGreaterThan(10);
        assertThat(seen).filteredOn("replica 2 has replica 1"::equals).hasSize((int) broken);
        assertThat(seen).noneMatch(what -> what.contains("replica 0") || what.contains("replica 3"));

        seen.clear();
        everybodySendsToEverybody();
        assertThat(seen).as("it stands in the end").hasSize(REPLICAS * (REPLICAS - 1));
    }

    @Test
    void aMemberThatCannotBeCrashedKeepsItsConnections() {
        begin(Fault.Kind.CRASH, SECOND, 0, 2);
        runFor(2 * SECOND);

        assertThat(seen).isEmpty();
    }

    @Test
    void aOneWayLinkLosesWhatGoesInOneDirection() {
        begin(Fault.Kind.ONE_WAY_LINK, 10 * SECOND, 0, 1, 2);
        runFor(SECOND);
        everybodySendsToEverybody();

        assertThat(seen).hasSize(REPLICAS * (REPLICAS - 1) - 1).doesNotContain("replica 2 hears replica 1");
    }

    @Test
    void aLinkThatIsBrokenForEverOutlastsTheHealing() {
        begin(Fault.Kind.ONE_WAY_LINK, Fault.FOR_EVER, 0, 1, 2);
        begin(Fault.Kind.PARTITION, 10 * SECOND, 0, 1);
        runFor(SECOND);
        injector.heal();
        injector.disarm();
        everybodySendsToEverybody();

        assertThat(seen).contains("replica 1 hears replica 2").doesNotContain("replica 2 hears replica 1");
    }

    @Test
    void aTriggeredFaultHitsTheReplicaThatReachesItsMomentEvenAfterTheHealing() {
        armPartitionAtSecondEpochEntered();
        injector.heal();
        entersEpoch(0);
        entersEpoch(3);
        entersEpoch(0);
        everybodySendsToEverybody();

        assertThat(seen).contains("replica 1 hears replica 0").doesNotContain("replica 1 hears replica 3");
    }

    @Test
    void aDisarmedTriggerDoesNotFire() {
        armPartitionAtSecondEpochEntered();
        injector.disarm();
        entersEpoch(0);
        entersEpoch(3);

        assertThat(world.coverage().of(Fault.Kind.PARTITION.counter())).isZero();
    }

    private void armPartitionAtSecondEpochEntered() {
        Trigger trigger = new Trigger(Trigger.Moment.ENTERS_EPOCH, 2, 0, true);
        injector.schedule(new Fault(0, Fault.Kind.PARTITION, 0, 100 * SECOND, everybody, 0, Optional.of(trigger)));
    }

    private void entersEpoch(int replica) {
        world.show(new Observation.InEpoch(
                world.now(), new ReplicaId(replica), world.members().config()));
    }

    @Test
    void aWrongClockIsSetRightUnlessItIsWrongForEver() {
        begin(Fault.Kind.WRONG_CLOCK, SECOND, 500, 1);
        begin(Fault.Kind.WRONG_CLOCK, Fault.FOR_EVER, -70, 2);
        runFor(Duration.ofHours(1).toNanos());
        injector.heal();

        assertThat(seen)
                .containsExactly("replica 1 is ahead by 500", "replica 2 is ahead by -70", "replica 1 is ahead by 0");
    }
}
