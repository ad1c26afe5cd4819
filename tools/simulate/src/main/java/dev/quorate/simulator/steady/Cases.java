package dev.quorate.simulator.steady;

import static dev.quorate.simulator.steady.Trial.OnFastLinks.NONE;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.byzantine.Slowdowns;
import dev.quorate.simulator.steady.Trial.OnFastLinks;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** The scripted cases of {@code simulate steady}. Replica 0 is the first primary, and replica 1 the second. */
final class Cases {
    /** A faulty primary has a tenure of three seconds, which leaves most of the run. */
    private static final Workload LAN = Workload.of(2, 16);

    /** Long enough for a faulty primary's tenure to cost little. */
    private static final Workload LAN_AT_LENGTH = Workload.of(2, 36);
    /** For faults that no view change ends. */
    private static final Workload LAN_BRIEFLY = Workload.of(1, 2);

    private static final Workload CAMPUS = Workload.of(5, 8);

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

    private static final OnFastLinks SLOW_SNAPSHOTS =
            new OnFastLinks(Workload.of(5, 30), testbed -> testbed.holdUpServicesAtCheckpoints(2 * Testbed.SECOND));

    private static final Goal MOST = Goal.keeps(60);

    /** Clients complain of calls that take half of {@code clientRetryMillis}. */
    private static final double JUST_IN_TIME = 0.48;

    /** Long enough for a long tenure to cost little, and so too long to run in every setting. */
    static final Case AFTER_TRIALS =
            of("primary-just-in-time-after-trials", Workload.of(2, 180), Goal.keeps(85), testbed -> {
                int f = testbed.config().f();
                testbed.corrupt(f, new Slowdowns.DelayRequests(Limit.CLIENT_RETRY, JUST_IN_TIME));
                testbed.faultyClient().askForTrials();
            });

    static final List<Case> ALL = Stream.of(healthy(), primaries(), backups(), clients(), together(), links(), load())
            .flatMap(List::stream)
            .toList();

    private Cases() {}

    private static List<Case> healthy() {
        return List.of(
                of("healthy-lan", LAN, Goal.NO_VIEW_CHANGE, NONE),
                of("healthy-wan", WAN, Goal.NO_VIEW_CHANGE, NONE),
                of("healthy-250ms", FAR, Goal.NO_VIEW_CHANGE, NONE),
                of("healthy-150-to-350ms", FAR, Goal.NO_VIEW_CHANGE, testbed -> {
                    testbed.links().setDelayMillis(150);
                    testbed.links().setJitterMillis(200);
                }),
                of("healthy-16KiB-wan", BULK, Goal.NO_VIEW_CHANGE, NONE),
                of("healthy-slow-usigs", SLOW_USIGS, Goal.NO_VIEW_CHANGE, NONE),
                of("healthy-2s-calls", METRO, Goal.ONLY_ROTATION, client(FaultyClient::makeSlowCalls)),
                of(
                        "healthy-20-or-80ms-calls",
                        Workload.of(1, 48),
                        Goal.NO_VIEW_CHANGE,
                        testbed -> testbed.alternateServiceTime(20, 80)),
                of("healthy-2s-snapshots", SLOW_SNAPSHOTS, SLOW_SNAPSHOTS, Goal.ONLY_ROTATION));
    }

    private static List<Case> primaries() {
        Consumer<Testbed> justInTime = delays(Limit.CLIENT_RETRY, JUST_IN_TIME);
        Consumer<Testbed> trickles = testbed -> testbed.corrupt(0, new Slowdowns.Trickle());
        OnFastLinks lan = new OnFastLinks(LAN, NONE);
        return List.of(
                of("primary-killed", CAMPUS, MOST, testbed -> testbed.kill(0)),
                of("primary-hangs", CAMPUS, MOST, testbed -> testbed.hang(0)),
                of("primary-delays-850ms", LAN, MOST, delays(Limit.VIEW_TIMEOUT, 0.85)),
                of(
                        "primary-silent-behind-a-reservation",
                        Workload.of(100, 200),
                        MOST,
                        delays(Limit.VIEW_TIMEOUT, 1.5).andThen(client(FaultyClient::reserveInVain))),
                of("primary-deaf", LAN, MOST, testbed -> testbed.corrupt(0, new Slowdowns.Deaf())),
                of("primary-trickles-a-gateway", WAN.withClients(2, 16), MOST, trickles),
                of("primary-trickles-a-minority", WAN.withClients(20, 16), MOST, trickles),
                of(
                        "primary-skips-a-backup",
                        LAN,
                        MOST,
                        testbed -> testbed.links()
                                .cut((from, to) -> is(from, 0) && (is(to, 1) || to instanceof Peer.OfClient))),
                of("primary-just-in-time", LAN_AT_LENGTH, Goal.keeps(85), justInTime),
                of(
                        "primary-just-in-time-and-client",
                        LAN_AT_LENGTH,
                        MOST,
                        justInTime.andThen(complainsOfAllBut(replica -> replica == 0))),
                of(
                        "primary-just-in-time-retry-50ms",
                        new OnFastLinks(LAN.withLimits(limits -> limits.with(Limit.CLIENT_RETRY, 50)), justInTime),
                        lan,
                        Goal.NO_FAILURE));
    }

    private static List<Case> backups() {
        Consumer<Testbed> hangs = testbed -> testbed.hang(1);
        return List.of(
                of("backup-hangs", LAN_BRIEFLY, MOST, hangs),
                of("backup-hangs-2KiB-results", LARGE_RESULTS, MOST, hangs),
                of(
                        "backup-hangs-fast-reads",
                        new OnFastLinks(LAN_BRIEFLY.withCalls(Workload.Calls.FAST_READS, 16, 8), hangs),
                        new OnFastLinks(LAN_BRIEFLY.withCalls(Workload.Calls.ORDERED_READS, 16, 8), hangs),
                        Goal.keeps(95)),
                of("backup-keeps-asking", CAMPUS, MOST, testbed -> testbed.corrupt(1, new Slowdowns.KeepAsking())),
                withSlowSnapshots(
                        "backup-keeps-asking-2s-snapshots", testbed -> testbed.corrupt(1, new Slowdowns.KeepAsking())),
                withRareSnapshots(
                        "backup-rejoins-8s-snapshots",
                        8,
                        60,
                        testbed -> testbed.corrupt(1, testbed.behaviour(ByzantineKind.REJOINS))));
    }

    private static List<Case> clients() {
        return List.of(
                of("client-wrong-tags", CAMPUS, MOST, client(FaultyClient::sendWrongTags)),
                of("client-wrong-signatures", CAMPUS, MOST, client(FaultyClient::sendWrongSignatures)),
                of("client-asks-only-backups", CAMPUS, MOST, client(FaultyClient::askOnlyBackups)),
                of("client-opens-sessions", CAMPUS, MOST, client(FaultyClient::openSessions)),
                of("client-17-sessions", WAN, MOST, client(FaultyClient::openOneSessionTooMany)),
                of("client-repeats", WAN, MOST, client(FaultyClient::repeatOneRequest)),
                of("client-1MiB-wan", Workload.of(50, 6), MOST, client(FaultyClient::sendLargeRequests)),
                withRareSnapshots("client-1MiB-2s-snapshots", 2, 12, client(FaultyClient::sendLargeRequests)),
                withRareSnapshots("client-checkpoints-8s-snapshots", 8, 72, client(FaultyClient::askForCheckpoints)),
                withRareSnapshots("client-complains-8s-snapshots", 8, 72, complainsOfAllBut(replica -> false)),
                of("client-floods-backups", Workload.of(2, 4), MOST, client(FaultyClient::floodBackups)),
                of("client-checkpoints", CAMPUS, MOST, client(FaultyClient::askForCheckpoints)),
                withSlowSnapshots("client-checkpoints-2s-snapshots", client(FaultyClient::askForCheckpoints)),
                of("client-checkpoints-slow-usigs", SLOW_USIGS, MOST, client(FaultyClient::askForCheckpoints)));
    }

    /** A faulty client has each correct primary replaced, so that a faulty replica gets its turn again and again. */
    private static List<Case> together() {
        Consumer<Testbed> complains = complainsOfAllBut(replica -> replica == 1);
        return List.of(
                of("client-and-killed-replica", METRO, MOST, complains.andThen(testbed -> testbed.kill(1))),
                of("client-and-hung-replica", METRO, MOST, complains.andThen(testbed -> testbed.hang(1))));
    }

    /** A cluster whose links change is compared with one that has always had the new links. */
    private static List<Case> links() {
        BiPredicate<Peer, Peer> toBackup = (from, to) -> is(from, 0) && is(to, 1);
        return List.of(
                of(
                        "link-to-backup-cut",
                        CAMPUS,
                        MOST,
                        testbed -> testbed.links().cut(toBackup)),
                of(
                        "link-to-backup-200ms",
                        CAMPUS,
                        MOST,
                        testbed -> testbed.links().slow(toBackup, 200)),
                of(
                        "link-to-backup-200ms-2KiB-results",
                        LARGE_RESULTS,
                        MOST,
                        testbed -> testbed.links().slow(toBackup, 200)),
                of("links-1-to-50ms", Workload.of(50, 60).withClients(4, 1), Goal.keeps(90), step(1, 50)),
                of("links-1-to-50ms-16KiB", BULK, Goal.keeps(90), step(1, 50)),
                of("links-50-to-1ms", LAN_BRIEFLY, Goal.keeps(90), step(50, 1)));
    }

    /** Two clients with large requests nearly keep slow machines busy. More clients must not get much less done. */
    private static List<Case> load() {
        OnFastLinks two = new OnFastLinks(COLD, NONE);
        Workload checkpoints = Workload.of(1, 30).withClients(1, 1).withCalls(Workload.Calls.CHECKPOINTS, 16, 8);
        return List.of(
                of("overload-8-clients", new OnFastLinks(COLD.withClients(8, 1), NONE), two, Goal.keeps(75)),
                of("overload-64-clients", new OnFastLinks(COLD.withClients(64, 1), NONE), two, Goal.keeps(75)),
                of("checkpoints-slow-usigs", checkpoints.withMachines(false, 200), Goal.waitsAtMost(1_500), NONE));
    }

    /** A case that is compared with the same workload in a healthy cluster. */
    private static Case of(String name, Workload workload, Goal goal, Consumer<Testbed> fault) {
        return of(name, new OnFastLinks(workload, fault), new OnFastLinks(workload, NONE), goal);
    }

    private static Case of(String name, OnFastLinks trial, OnFastLinks control, Goal goal) {
        Case inBoth = new Case(name, trial, control, (setting, measured) -> List.of(goal), setting -> true);
        return trial.workload().uiMillis() > 0 ? inBoth.withUsigs() : inBoth;
    }

    private static Case withSlowSnapshots(String name, Consumer<Testbed> fault) {
        return of(
                name,
                new OnFastLinks(
                        SLOW_SNAPSHOTS.workload(), SLOW_SNAPSHOTS.fault().andThen(fault)),
                SLOW_SNAPSHOTS,
                MOST);
    }

    /** As the manual advises for slow snapshots. A healthy cluster then takes none during the run. */
    private static Limits rareCheckpoints(Limits limits) {
        return limits.with(Limit.WINDOW, 4096).with(Limit.CHECKPOINT_INTERVAL, 1024);
    }

    private static Case withRareSnapshots(String name, int snapshotSeconds, int seconds, Consumer<Testbed> fault) {
        OnFastLinks healthy = new OnFastLinks(
                Workload.of(50, seconds).withLimits(Cases::rareCheckpoints),
                testbed -> testbed.holdUpServicesAtCheckpoints(snapshotSeconds * Testbed.SECOND));
        return of(name, new OnFastLinks(healthy.workload(), healthy.fault().andThen(fault)), healthy, MOST);
    }

    private static Consumer<Testbed> delays(Limit limit, double share) {
        return testbed -> testbed.corrupt(0, new Slowdowns.DelayRequests(limit, share));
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
