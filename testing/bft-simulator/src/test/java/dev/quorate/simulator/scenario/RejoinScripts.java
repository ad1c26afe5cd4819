package dev.quorate.simulator.scenario;

import static dev.quorate.simulator.scenario.Scripts.LATER;
import static dev.quorate.simulator.scenario.Scripts.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.View;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Ending;
import dev.quorate.usig.UsigIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Replicas that have forgotten what they said, and take part again in the next epoch. */
public final class RejoinScripts {
    private static final int VICTIM = 2;

    private RejoinScripts() {}

    static Scenario.Builder small(int f, Protocol protocol, CoreFactory cores) {
        return Scripts.tolerating(f, protocol, cores)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .limit(Limit.WINDOW, 8);
    }

    static void execute(Scenario scenario, int operations) {
        for (int i = 0; i < operations; i++) {
            scenario.client(0).invoke("add x 1");
            scenario.runUntil(scenario.client(0)::isIdle, LATER);
        }
        long last = scenario.client(0).results().lastKey();
        assertThat(scenario.client(0).results().get(last)).isEqualTo(Long.toString(last));
    }

    private static void loseDisk(Scenario scenario, int replica) {
        scenario.replica(replica).crash(Ending.KILLED);
        scenario.replica(replica).restart(false);
    }

    private static void awaitRejoined(Scenario scenario, int... replicas) {
        scenario.runUntil(
                () -> IntStream.of(replicas)
                        .allMatch(
                                replica -> scenario.status(replica).rejoining().isEmpty()),
                LATER);
    }

    /** With {@code f} others away, nothing goes on without those that had forgotten what they said. */
    private static void requireNeeded(Scenario scenario, int... away) {
        scenario.lose(Flow.all().across(away));
        execute(scenario, 10);
    }

    /** C6: its disk is gone; once it has rejoined the cluster can do without another one. */
    public static void c6WithAnEmptyDisk(Protocol protocol, CoreFactory cores) {
        Scenario scenario = small(1, protocol, cores).start();
        execute(scenario, 10);
        loseDisk(scenario, VICTIM);
        execute(scenario, 1);

        awaitRejoined(scenario, VICTIM);
        assertThat(scenario.config(0).epoch().renewals()).isEqualTo(1);
        requireNeeded(scenario, 1);
    }

    /**
     * C6: replica 0 alone has executed something that replicas 1 and 2 have prepared. These lose their disks, one after the other:
     * the second one as soon as the first takes part again.
     */
    public static void c6OneAfterTheOther(CoreFactory cores) {
        Scenario scenario = small(1, Protocol.PBFT, cores).clients(2).start();
        Valve commits = scenario.lose(Flow.of(Commit.class).to(1, 2));
        Valve unheard = scenario.lose(Flow.all().to(3));
        scenario.client(0).invoke("put x 5");
        scenario.runUntil(() -> !scenario.executed(0).isEmpty(), SOON);
        loseDisk(scenario, 2);
        commits.open();
        unheard.open();

        awaitRejoined(scenario, 2);
        loseDisk(scenario, 1);
        Valve away = scenario.lose(Flow.all().across(0));
        scenario.client(1).invoke("add x 1");
        scenario.runFor(SOON);
        away.open();
        scenario.runUntil(scenario.client(1)::isIdle, LATER);
        assertThat(scenario.client(1).results()).containsValue("6");
    }

    /** C6: so many as are tolerated lose their disks at the same time. */
    public static void c6TwoAtTheSameTime(Protocol protocol, CoreFactory cores) {
        Scenario scenario = small(2, protocol, cores).start();
        execute(scenario, 10);
        loseDisk(scenario, VICTIM);
        loseDisk(scenario, 3);
        execute(scenario, 1);

        awaitRejoined(scenario, VICTIM, 3);
        requireNeeded(scenario, 1, 4);
    }

    /** C6: the primary is cut off while a replica rejoins. */
    public static void c6WithoutThePrimary(Protocol protocol, CoreFactory cores) {
        Scenario scenario = small(2, protocol, cores).start();
        execute(scenario, 10);
        Valve away = scenario.lose(Flow.all().across(0));
        loseDisk(scenario, VICTIM);

        awaitRejoined(scenario, VICTIM);
        away.open();
        scenario.runUntil(() -> scenario.config(0).equals(scenario.config(1)), LATER);
        requireNeeded(scenario, 1, 3);
    }

    /**
     * C6: a faulty replica says REJOIN all the time, with whatever it likes. Another one that has lost its disk takes part again, and
     * the cluster works.
     */
    public static void c6WhileOneRejoinsForEver(Protocol protocol, CoreFactory cores) {
        int liar = 3;
        Scenario scenario = small(2, protocol, cores).played(liar).start();
        execute(scenario, 5);
        loseDisk(scenario, VICTIM);
        for (int i = 1; i <= 50; i++) {
            byte[] nonce = new byte[Rejoin.NONCE_BYTES];
            nonce[0] = (byte) i;
            Bytes usig = protocol == Protocol.PBFT
                    ? Bytes.EMPTY
                    : new UsigIdentity(
                                    i % 3 == 0 ? "another" : SimulatedUsigs.PROVIDER, i, Bytes.wrap(nonce), Bytes.EMPTY)
                            .encode();
            PlayedReplica faulty = scenario.played(liar);
            faulty.broadcast(faulty.seal(new Rejoin(faulty.id(), i, 0, Bytes.wrap(nonce), usig)));
            execute(scenario, 1);
        }

        awaitRejoined(scenario, VICTIM);
        requireNeeded(scenario, 1);
    }

    /**
     * H3: replica 2 rejoins, though it has forgotten nothing, and goes to the next epoch with replica 0. Then it hides all that from
     * replica 1, which knows of nothing, and goes on with its old USIG where that was left behind.
     */
    public static void h3LeftBehindInAnEpoch(CoreFactory cores) {
        Scenario scenario =
                small(1, Protocol.MINBFT, cores).clients(2).played(2).start();
        Verified<Request> request = scenario.client(0).sign(1, "put x 5");
        PlayedReplica faulty = scenario.played(2);
        MinLiar liar = new MinLiar(scenario, 2);
        Valve apart = scenario.lose(Flow.all().amongReplicas().from(0, 1).to(0, 1));
        UsigIdentity renewed = new UsigIdentity(
                SimulatedUsigs.PROVIDER, 1, SimulatedUsigs.identity(2).key(), Bytes.EMPTY);
        Bytes nonce = Bytes.wrap(new byte[Rejoin.NONCE_BYTES]);
        faulty.send(faulty.seal(new Rejoin(faulty.id(), 1, 0, nonce, renewed.encode())), 0);
        liar.help(0);
        assertThat(scenario.config(0).epoch().renewals()).isEqualTo(1);

        scenario.client(0).send(request, 1);
        liar.lure(1, 1);
        faulty.send(liar.say(new MinViewChange(faulty.id(), new View(1))), 1);
        liar.help(1);
        assertThat(scenario.executed(1)).isEmpty();

        apart.open();
        scenario.client(1).invoke("put x 6");
        scenario.runUntil(
                () -> !scenario.executed(0).isEmpty() && !scenario.executed(1).isEmpty(), LATER);
        assertThat(scenario.config(1)).isEqualTo(scenario.config(0));
    }

    /** R5: the configuration is changed while a replica rejoins: its REJOIN counts for nothing then, and it asks again. */
    public static void r5AcrossAChange(Protocol protocol, CoreFactory cores) {
        Scenario scenario = small(1, protocol, cores).clients(2).start();
        execute(scenario, 5);
        scenario.replica(VICTIM).crash(Ending.KILLED);
        ClusterConfig before = scenario.config(0);
        scenario.client(1).change(sign(scenario, ClusterChange.of(before).limit(Limit.PIPELINE_DEPTH, 3)));
        scenario.replica(VICTIM).restart(false);

        awaitRejoined(scenario, VICTIM);
        scenario.runUntil(() -> scenario.config(0).equals(scenario.config(VICTIM)), LATER);
        assertThat(scenario.config(0).epoch().number()).isEqualTo(1);
        assertThat(scenario.config(0).epoch().renewals()).isPositive();
        requireNeeded(scenario, 1);
    }

    /** R6: a cluster of PBFT goes on with MinBFT, and back; in each epoch a replica loses its disk. */
    public static void r6AcrossProtocols(CoreFactory cores) {
        Scenario scenario = small(1, Protocol.PBFT, cores).clients(2).start();
        execute(scenario, 5);
        ClusterChange toMinBft = ClusterChange.of(scenario.config(0)).toMinBft(SimulatedUsigs.PROVIDER, Map.of());
        scenario.config(0)
                .replicas()
                .forEach(replica -> toMinBft.usig(
                        replica.number(), SimulatedUsigs.identity(replica.id().value())));
        change(scenario, toMinBft);
        assertThat(scenario.config(0).protocol()).isEqualTo(Protocol.MINBFT);
        execute(scenario, 5);
        loseDisk(scenario, VICTIM);
        execute(scenario, 5);
        awaitRejoined(scenario, VICTIM);

        change(scenario, ClusterChange.of(scenario.config(0)).toPbft());
        assertThat(scenario.config(0).protocol()).isEqualTo(Protocol.PBFT);
        loseDisk(scenario, 1);
        execute(scenario, 5);
        awaitRejoined(scenario, 1);
        requireNeeded(scenario, 3);
    }

    /** It has lost its disk, and starts with the first configuration. The USIG of that epoch may not even exist any more. */
    public static void afterAMissedChange(CoreFactory cores) {
        Scenario scenario = small(1, Protocol.MINBFT, cores).clients(2).start();
        execute(scenario, 5);
        scenario.replica(VICTIM).crash(Ending.KILLED);
        change(scenario, ClusterChange.of(scenario.config(0)).limit(Limit.PIPELINE_DEPTH, 2));
        scenario.runFor(Duration.ofSeconds(3));

        scenario.replica(VICTIM).restart(false);
        scenario.restart(VICTIM);
        awaitRejoined(scenario, VICTIM);

        ReplicaId id = scenario.replica(VICTIM).id();
        assertThat(scenario.config(VICTIM).usig().orElseThrow().identity(id).epoch())
                .isEqualTo(1);
    }

    static SignedChange sign(Scenario scenario, ClusterChange change) {
        List<Identity> all = change.inForce().replicas().stream()
                .map(replica -> scenario.identity(replica.port() - 1))
                .toList();
        return SignedChange.of(change.inForce(), change.next(), all);
    }

    private static void change(Scenario scenario, ClusterChange change) {
        long before = change.inForce().epoch().number();
        scenario.client(1).change(sign(scenario, change));
        scenario.runUntil(() -> scenario.config(0).epoch().number() > before, SOON);
    }
}
