package dev.quorate.simulator.steady;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.byzantine.HidePadding;
import dev.quorate.simulator.byzantine.Slowdowns;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rows of the table. Replica 0 is the first primary, and replica 1 the second.
 *
 * <p>A virtual second costs the more, the faster the links are. So cases in which primaries take turns have slower ones.
 */
final class Cases {
    /** A faulty primary has a tenure of three seconds, which leaves most of the run. */
    private static final Workload LAN = Workload.of(2, 16);

    /** Long enough for a faulty primary's tenure to cost little. */
    private static final Workload LAN_AT_LENGTH = Workload.of(2, 36);
    /** For faults that no view change ends. */
    private static final Workload LAN_BRIEFLY = Workload.of(1, 2);

    private static final Workload CAMPUS = Workload.of(5, 8);

    /** Long enough for each replica to be the primary twice. */
    private static final Workload METRO = Workload.of(20, 44);

    private static final Workload WAN = Workload.of(50, 30).withClients(4, 1);
    private static final Workload FAR = Workload.of(250, 60).withClients(8, 1);
    private static final Workload BULK =
            Workload.of(50, 60).withClients(1, 32).withCalls(Workload.Calls.WRITES, 16 << 10, 8);
    private static final Workload LARGE_RESULTS = LAN_BRIEFLY.withCalls(Workload.Calls.WRITES, 16, 2048);
    private static final Workload SLOW_USIGS =
            Workload.of(1, 60).withClients(4, 1).withMachines(false, 200);
    private static final Workload COLD =
            Workload.of(1, 12).withCalls(Workload.Calls.WRITES, 128 << 10, 8).withMachines(true, 0);

    private static final Case.Trial SLOW_SNAPSHOTS =
            new Case.Trial(Workload.of(5, 30), testbed -> testbed.holdUpServicesAtCheckpoints(2 * Testbed.SECOND));

    private static final Goal MOST = Goal.keeps(60);

    /** Clients complain of calls that take half of {@code clientRetryMillis}. */
    private static final double JUST_IN_TIME = 0.48;

    static final List<Case> ALL = Stream.of(healthy(), primaries(), backups(), clients(), together(), links(), load())
            .flatMap(List::stream)
            .toList();

    private Cases() {}

    private static List<Case> healthy() {
        return List.of(
                new Case("healthy-lan", LAN, Goal.NO_VIEW_CHANGE, Case.NONE),
                new Case("healthy-wan", WAN, Goal.NO_VIEW_CHANGE, Case.NONE),
                new Case("healthy-250ms", FAR, Goal.NO_VIEW_CHANGE, Case.NONE),
                new Case("healthy-150-to-350ms", FAR, Goal.NO_VIEW_CHANGE, testbed -> {
                    testbed.links().setDelayMillis(150);
                    testbed.links().setJitterMillis(200);
                }),
                new Case("healthy-16KiB-wan", BULK, Goal.NO_VIEW_CHANGE, Case.NONE),
                new Case("healthy-slow-usigs", SLOW_USIGS, Goal.NO_VIEW_CHANGE, Case.NONE),
                new Case("healthy-2s-calls", METRO, Goal.NO_VIEW_CHANGE, client(FaultyClient::makeSlowCalls)),
                new Case(
                        "healthy-20-or-80ms-calls",
                        Workload.of(1, 48),
                        Goal.NO_VIEW_CHANGE,
                        testbed -> testbed.alternateServiceTime(20, 80)),
                new Case("healthy-2s-snapshots", SLOW_SNAPSHOTS, SLOW_SNAPSHOTS, Goal.NO_VIEW_CHANGE));
    }

    private static List<Case> primaries() {
        Consumer<Testbed> justInTime = delays(Limit.CLIENT_RETRY, JUST_IN_TIME);
        Consumer<Testbed> trickles = testbed -> testbed.corrupt(0, new Slowdowns.Trickle());
        Case.Trial lan = new Case.Trial(LAN, Case.NONE);
        return List.of(
                new Case("primary-killed", CAMPUS, MOST, testbed -> testbed.kill(0)),
                new Case("primary-hangs", CAMPUS, MOST, testbed -> testbed.hang(0)),
                new Case("primary-delays-850ms", LAN, MOST, delays(Limit.VIEW_TIMEOUT, 0.85)),
                new Case(
                        "primary-feigns-full-uplink",
                        Workload.of(100, 200),
                        MOST,
                        delays(Limit.VIEW_TIMEOUT, 1.5).andThen(client(FaultyClient::reserveInVain))),
                new Case("primary-deaf", LAN, MOST, testbed -> testbed.corrupt(0, new Slowdowns.Deaf())),
                new Case("primary-trickles-a-gateway", WAN.withClients(2, 16), MOST, trickles),
                new Case("primary-trickles-a-minority", WAN.withClients(20, 16), MOST, trickles),
                new Case(
                        "primary-skips-a-backup",
                        LAN,
                        MOST,
                        testbed -> testbed.links()
                                .cut((from, to) -> is(from, 0) && (is(to, 1) || to instanceof Peer.OfClient))),
                new Case("primary-just-in-time", LAN_AT_LENGTH, Goal.keeps(85), justInTime),
                new Case(
                        "primary-just-in-time-and-client",
                        LAN_AT_LENGTH,
                        MOST,
                        justInTime.andThen(complainsOfAllBut(replica -> replica == 0))),
                new Case("primary-just-in-time-after-trials", LAN_AT_LENGTH, Goal.keeps(85), testbed -> {
                    int f = testbed.config().f();
                    testbed.corrupt(f, new Slowdowns.DelayRequests(Limit.CLIENT_RETRY, JUST_IN_TIME));
                    testbed.faultyClient().askForTrials();
                }),
                new Case(
                        "primary-just-in-time-retry-50ms",
                        new Case.Trial(LAN.withLimits(limits -> limits.with(Limit.CLIENT_RETRY, 50)), justInTime),
                        lan,
                        Goal.NO_FAILURE));
    }

    private static List<Case> backups() {
        Consumer<Testbed> hangs = testbed -> testbed.hang(1);
        return List.of(
                new Case("backup-hangs", LAN_BRIEFLY, MOST, hangs),
                new Case("backup-hangs-2KiB-results", LARGE_RESULTS, MOST, hangs),
                new Case(
                        "backup-hangs-fast-reads",
                        new Case.Trial(LAN_BRIEFLY.withCalls(Workload.Calls.FAST_READS, 16, 8), hangs),
                        new Case.Trial(LAN_BRIEFLY.withCalls(Workload.Calls.ORDERED_READS, 16, 8), hangs),
                        Goal.keeps(95)),
                new Case(
                        "backup-keeps-asking", CAMPUS, MOST, testbed -> testbed.corrupt(1, new Slowdowns.KeepAsking())),
                withSlowSnapshots(
                        "backup-keeps-asking-2s-snapshots", testbed -> testbed.corrupt(1, new Slowdowns.KeepAsking())),
                new Case(
                        "backup-rejoins",
                        METRO,
                        MOST,
                        testbed -> testbed.corrupt(1, testbed.behaviour(ByzantineKind.REJOINS))),
                withRareSnapshots(
                        "backup-rejoins-8s-snapshots",
                        8,
                        60,
                        testbed -> testbed.corrupt(1, testbed.behaviour(ByzantineKind.REJOINS))),
                new Case("backup-rejoins-to-lead", METRO, MOST, deafAnd(ByzantineKind.REJOINS_TO_LEAD)));
    }

    private static List<Case> clients() {
        return List.of(
                new Case("client-wrong-tags", CAMPUS, MOST, client(FaultyClient::sendWrongTags)),
                new Case("client-wrong-signatures", CAMPUS, MOST, client(FaultyClient::sendWrongSignatures)),
                new Case("client-asks-only-backups", CAMPUS, MOST, client(FaultyClient::askOnlyBackups)),
                new Case("client-opens-sessions", CAMPUS, MOST, client(FaultyClient::openSessions)),
                new Case("client-17-sessions", WAN, MOST, client(FaultyClient::openOneSessionTooMany)),
                new Case("client-repeats", WAN, MOST, client(FaultyClient::repeatOneRequest)),
                new Case("client-complains", METRO, MOST, complainsOfAllBut(replica -> false)),
                new Case("client-1MiB-wan", Workload.of(50, 6), MOST, client(FaultyClient::sendLargeRequests)),
                withRareSnapshots("client-1MiB-2s-snapshots", 2, 12, client(FaultyClient::sendLargeRequests)),
                withRareSnapshots("client-checkpoints-8s-snapshots", 8, 72, client(FaultyClient::askForCheckpoints)),
                withRareSnapshots("client-complains-8s-snapshots", 8, 72, complainsOfAllBut(replica -> false)),
                new Case("client-floods-backups", Workload.of(2, 4), MOST, client(FaultyClient::floodBackups)),
                new Case("client-checkpoints", CAMPUS, MOST, client(FaultyClient::askForCheckpoints)),
                withSlowSnapshots("client-checkpoints-2s-snapshots", client(FaultyClient::askForCheckpoints)),
                new Case("client-checkpoints-slow-usigs", SLOW_USIGS, MOST, client(FaultyClient::askForCheckpoints)));
    }

    /** A faulty client has each correct primary replaced, so that a faulty replica gets its turn again and again. */
    private static List<Case> together() {
        Consumer<Testbed> complains = complainsOfAllBut(replica -> replica == 1);
        return List.of(
                new Case("client-and-killed-replica", METRO, MOST, complains.andThen(testbed -> testbed.kill(1))),
                new Case("client-and-hung-replica", METRO, MOST, complains.andThen(testbed -> testbed.hang(1))),
                new Case(
                        "client-and-deaf-replica",
                        METRO,
                        MOST,
                        complains.andThen(testbed -> testbed.corrupt(1, new Slowdowns.Deaf()))),
                new Case(
                        "client-and-rejoining-replica", METRO, MOST, complains.andThen(deafAnd(ByzantineKind.REJOINS))),
                new Case(
                        "client-and-replica-rejoins-to-lead",
                        METRO,
                        MOST,
                        complains.andThen(deafAnd(ByzantineKind.REJOINS_TO_LEAD))),
                new Case(
                                "client-and-padding-replica",
                                Workload.of(20, 19),
                                MOST,
                                complainsOfAllBut(replica -> replica == 0)
                                        .andThen(testbed -> testbed.corrupt(
                                                0,
                                                new Slowdowns.Deaf(),
                                                new HidePadding(HidePadding.Before.VIEW_CHANGE, Integer.MAX_VALUE))))
                        .withUsigs(),
                new Case(
                        "client-and-f-trickling-replicas",
                        Workload.of(50, 44).withClients(2, 16),
                        Goal.NO_FAILURE,
                        testbed -> {
                            int f = testbed.config().f();
                            IntStream.range(0, f).forEach(replica -> testbed.corrupt(replica, new Slowdowns.Trickle()));
                            testbed.faultyClient().complainOf(primary -> primary >= f);
                        }));
    }

    /** A cluster whose links change is compared with one that has always had the new links. */
    private static List<Case> links() {
        BiPredicate<Peer, Peer> toBackup = (from, to) -> is(from, 0) && is(to, 1);
        return List.of(
                new Case(
                        "link-to-backup-cut",
                        CAMPUS,
                        MOST,
                        testbed -> testbed.links().cut(toBackup)),
                new Case(
                        "link-to-backup-200ms",
                        CAMPUS,
                        MOST,
                        testbed -> testbed.links().slow(toBackup, 200)),
                new Case(
                        "link-to-backup-200ms-2KiB-results",
                        LARGE_RESULTS,
                        MOST,
                        testbed -> testbed.links().slow(toBackup, 200)),
                new Case("links-1-to-50ms", Workload.of(50, 60).withClients(4, 1), Goal.keeps(90), step(1, 50)),
                new Case("links-1-to-50ms-16KiB", BULK, Goal.keeps(90), step(1, 50)),
                new Case("links-50-to-1ms", LAN_BRIEFLY, Goal.keeps(90), step(50, 1)));
    }

    /** Two clients with large requests nearly keep slow machines busy. More clients must not get much less done. */
    private static List<Case> load() {
        Case.Trial two = new Case.Trial(COLD, Case.NONE);
        Workload proofs = Workload.of(1, 30).withClients(1, 1).withCalls(Workload.Calls.PROOFS, 16, 8);
        return List.of(
                new Case("overload-8-clients", new Case.Trial(COLD.withClients(8, 1), Case.NONE), two, Goal.keeps(75)),
                new Case(
                        "overload-64-clients", new Case.Trial(COLD.withClients(64, 1), Case.NONE), two, Goal.keeps(75)),
                new Case("proofs-slow-usigs", proofs.withMachines(false, 200), Goal.waitsAtMost(1_500), Case.NONE));
    }

    private static Case withSlowSnapshots(String name, Consumer<Testbed> fault) {
        return new Case(
                name,
                new Case.Trial(SLOW_SNAPSHOTS.workload(), SLOW_SNAPSHOTS.fault().andThen(fault)),
                SLOW_SNAPSHOTS,
                MOST);
    }

    /** As the manual advises for slow snapshots. A healthy cluster then takes none during the run. */
    private static Limits rareCheckpoints(Limits limits) {
        return limits.with(Limit.WINDOW, 4096).with(Limit.CHECKPOINT_INTERVAL, 1024);
    }

    private static Case withRareSnapshots(String name, int snapshotSeconds, int seconds, Consumer<Testbed> fault) {
        Case.Trial healthy = new Case.Trial(
                Workload.of(50, seconds).withLimits(Cases::rareCheckpoints),
                testbed -> testbed.holdUpServicesAtCheckpoints(snapshotSeconds * Testbed.SECOND));
        return new Case(name, new Case.Trial(healthy.workload(), healthy.fault().andThen(fault)), healthy, MOST);
    }

    private static Consumer<Testbed> delays(Limit limit, double share) {
        return testbed -> testbed.corrupt(0, new Slowdowns.DelayRequests(limit, share));
    }

    private static Consumer<Testbed> deafAnd(ByzantineKind kind) {
        return testbed -> testbed.corrupt(1, testbed.behaviour(kind), new Slowdowns.Deaf());
    }

    private static Consumer<Testbed> client(Consumer<FaultyClient> harm) {
        return testbed -> harm.accept(testbed.faultyClient());
    }

    private static Consumer<Testbed> complainsOfAllBut(IntPredicate accomplices) {
        return client(client -> client.complainOf(accomplices.negate()));
    }

    private static Consumer<Testbed> step(int fromMillis, int toMillis) {
        return testbed -> {
            testbed.links().setDelayMillis(fromMillis);
            testbed.after(Testbed.WARM_NANOS, () -> testbed.links().setDelayMillis(toMillis));
        };
    }

    private static boolean is(Peer peer, int replica) {
        return peer instanceof Peer.OfReplica one && one.id().value() == replica;
    }
}
