package dev.quorate.simulator.steady;

import static dev.quorate.simulator.steady.Figure.CATCH_UP;
import static dev.quorate.simulator.steady.Figure.COPIES;
import static dev.quorate.simulator.steady.Figure.FAILED;
import static dev.quorate.simulator.steady.Figure.GAP;
import static dev.quorate.simulator.steady.Figure.MESSAGES;
import static dev.quorate.simulator.steady.Figure.ROTATION;
import static dev.quorate.simulator.steady.Figure.SHARE;
import static dev.quorate.simulator.steady.Figure.VIEWS;
import static dev.quorate.simulator.steady.Figure.WAIT;

import dev.quorate.core.Limit;
import dev.quorate.core.ReplicatedService;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The scripted cases of {@code simulate sites}. Each has its own number of replicas, so it runs only where f is 1. */
final class SiteCases {
    private static final int KIB = 1 << 10;
    private static final int BULK = 100 * KIB;
    static final Goal NO_FAILURE = FAILED.atMost(0);
    /** Three seconds of work for the primary's uplink. */
    private static final Deployment FULL = Deployment.of(4, 24, BULK);

    private SiteCases() {}

    /** The cases that hold Quorate to its goals. */
    static List<Case> standard() {
        return Stream.of(
                        loads(),
                        changingLoads(),
                        ClientCases.all(),
                        SlowWorkCases.all(),
                        outages(FULL, ""),
                        failovers(),
                        transfers(),
                        stripes(),
                        outages(FULL.withStripes(), "stripes-"))
                .flatMap(List::stream)
                .toList();
    }

    /** The rate of a user's deployment, and its failover under the same load. */
    static List<Case> of(Deployment deployment, int seconds) {
        if (seconds < 1) {
            throw new IllegalArgumentException("a case must last at least 1 second, not " + seconds);
        }
        return List.of(
                scripted("load", deployment, steady(seconds), NO_FAILURE),
                scripted(
                        "failover",
                        deployment,
                        run -> {
                            killPrimary(run);
                            run.pass(seconds);
                        },
                        NO_FAILURE));
    }

    private static List<Case> loads() {
        return List.of(
                full("bulk-4-clients", Deployment.of(4, 4, BULK), 5, 0.9),
                full("bulk-24-clients", FULL, 15, 0.9),
                full("bulk-32-clients", Deployment.of(4, 32, BULK), 15, 0.9),
                full("bulk-7-replicas", Deployment.of(7, 10, BULK), 15, 0.9),
                full("bulk-10-replicas", Deployment.of(10, 8, BULK), 40, 0.9),
                full("small-calls", Deployment.of(10, 4, KIB).withDepth(64), 40, 0.75),
                full("largest-calls", Deployment.of(4, 3, KIB * KIB), 30, 0.7),
                scripted(
                        "bulk-thinnest-links",
                        Deployment.of(4, 3, 1_000_000).withLinks(10, 25),
                        steady(60),
                        NO_FAILURE,
                        SHARE.atLeast(0.9)),
                scripted(
                        "bulk-long-links",
                        Deployment.of(4, 8, 1_000_000).withLinks(50, 100),
                        steady(20),
                        SHARE.atLeast(0.75)),
                full("large-results", Deployment.of(4, 32, 16).withResults(BULK), 10, 0.7),
                scripted(
                        "small-beside-bulk",
                        FULL,
                        run -> {
                            run.testbed().callers().get(0).setRequestBytes(16);
                            steady(15).accept(run);
                        },
                        NO_FAILURE,
                        SHARE.atLeast(0.85),
                        WAIT.atMost(1_000)),
                scripted(
                        "long-links",
                        Deployment.of(10, 1, KIB).withLinks(200, 150),
                        steady(10),
                        NO_FAILURE,
                        MESSAGES.atMost(700)),
                scripted("overload-64-clients", Deployment.of(4, 64, BULK), steady(30), SHARE.atLeast(0.7)),
                scripted("overload-256-clients", Deployment.of(4, 256, BULK), steady(30), SHARE.atLeast(0.7)));
    }

    private static List<Case> changingLoads() {
        return List.of(
                scripted(
                        "overload-ends",
                        Deployment.of(4, 128, BULK),
                        SiteCases::endOverload,
                        NO_FAILURE,
                        SHARE.atLeast(0.9)),
                scripted(
                        "links-narrow",
                        Deployment.of(4, 16, BULK).withLinks(100, 25),
                        run -> {
                            run.settle();
                            run.setMbit(10);
                            steady(20).accept(run);
                        },
                        NO_FAILURE,
                        SHARE.atLeast(0.85)),
                scripted("trial-on-full-links", FULL, SiteCases::tryPrimaries, NO_FAILURE, SHARE.atLeast(0.7)),
                scripted(
                        "complaints-on-full-links",
                        FULL,
                        run -> {
                            run.testbed().faultyClient().complainOf(primary -> primary == 0);
                            run.pass(20);
                        },
                        NO_FAILURE,
                        VIEWS.atLeast(1)),
                slowMachines("trial-on-slow-machines", 4, NO_FAILURE),
                slowMachines("trial-on-overloaded-machines", 10, GAP.atMost(5_000)));
    }

    private static List<Case> failovers() {
        return List.of(
                failover(4, 20, 1_000),
                failover(7, 20, 1_000),
                failover(10, 20, 1_000),
                failover(16, 20, 1_500),
                failover(31, 200, 1_500));
    }

    private static List<Case> outages(Deployment full, String prefix) {
        return List.of(
                scripted(
                        prefix + "failover-on-full-links",
                        full,
                        run -> {
                            killPrimary(run);
                            run.pass(15);
                        },
                        NO_FAILURE,
                        SHARE.atLeast(0.7)),
                scripted(
                        prefix + "straggler-on-full-links",
                        full,
                        run -> {
                            run.settle();
                            run.throttle(2, 3, 6);
                            if (full.stripeBytes() > 0) {
                                run.keepClients(2); // At the full rate, stripes leave nothing of its downlink.
                            }
                            run.awaitLevel(2);
                        },
                        NO_FAILURE,
                        SHARE.atLeast(0.7),
                        CATCH_UP.atMost(30_000)),
                scripted(
                        prefix + "restart-on-full-links",
                        full,
                        SiteCases::restartBackup,
                        NO_FAILURE,
                        SHARE.atLeast(0.7),
                        CATCH_UP.atMost(10_000)));
    }

    private static List<Case> stripes() {
        return List.of(
                striped("4-replicas", 4, run -> {}, 1.8, 1.8),
                striped("7-replicas", 7, run -> {}, 3.4, 2.5),
                striped("10-replicas", 10, run -> {}, 5, 4.2),
                striped("31-replicas", 31, run -> {}, 14, 11),
                striped("3-relays-lie", 10, run -> run.corruptLast(3), 4.5, 4.2),
                striped("3-relays-down", 10, run -> IntStream.range(7, 10).forEach(run::kill), 4.5, 4.2),
                full(
                        "stripes-small-calls",
                        Deployment.of(10, 4, KIB).withDepth(64).withStripes(),
                        5,
                        1.5),
                full(
                        "stripes-thinnest-links",
                        Deployment.of(7, 2, 1_000_000).withStripes().withLinks(10, 25),
                        30,
                        1.5),
                scripted(
                        "stripes-trials-while-3-relays-lie",
                        Deployment.of(10, 24, BULK).withStripes(),
                        run -> {
                            run.pass(1);
                            run.corruptLast(3);
                            steady(20).accept(run);
                        },
                        NO_FAILURE),
                scripted(
                        "stripes-overload", Deployment.of(4, 256, BULK).withStripes(), steady(40), SHARE.atLeast(1.4)));
    }

    private static Case striped(
            String name, int replicas, Consumer<SiteRun> fault, double pbftShare, double minBftShare) {
        Deployment deployment = Deployment.of(replicas, 24, BULK).withStripes();
        Trial trial = new Trial.AtSites(deployment, run -> {
            run.pass(1);
            fault.accept(run);
            steady(8).accept(run);
        });
        return scripted("stripes-" + name, withoutTrials(trial), NO_FAILURE, ROTATION.atMost(0))
                .withGoals(SHARE.atLeast(pbftShare), SHARE.atLeast(minBftShare));
    }

    private static List<Case> transfers() {
        return List.of(
                transfer("transfer-idle", FilledState::new, 0), transfer("transfer-beside-writes", FilledState::new, 4),
                transfer("transfer-map-idle", FilledState.OnMap::new, 0),
                        transfer("transfer-map-beside-writes", FilledState.OnMap::new, 4));
    }

    private static Case slowMachines(String name, int frameMillis, Goal goal) {
        return scripted(
                name,
                Deployment.of(4, 16, KIB).withDepth(4).withLinks(1_000, 1),
                run -> {
                    run.setFrameMillis(frameMillis);
                    tryPrimaries(run);
                },
                goal,
                VIEWS.atLeast(1));
    }

    static Case full(String name, Deployment deployment, int seconds, double share) {
        return scripted(name, deployment, steady(seconds), NO_FAILURE, SHARE.atLeast(share));
    }

    /** For a run that would end before the trials of {@code f} primaries do. The {@link Crossing} has such loads with rotation. */
    private static Trial withoutTrials(Trial trial) {
        return setting -> trial.measure(setting.with(Limit.PRIMARY_TRIAL_SECONDS, 0));
    }

    private static Case failover(int replicas, int mbit, int millis) {
        return scripted(
                "failover-" + replicas + "-replicas",
                Deployment.of(replicas, 1, KIB).withLinks(mbit, 25),
                run -> {
                    killPrimary(run);
                    run.awaitResults(5);
                },
                NO_FAILURE,
                GAP.atMost(millis));
    }

    private static Case transfer(String name, Supplier<ReplicatedService> services, int writers) {
        return scripted(
                name,
                new Trial.AtSites(
                        Deployment.of(4, 4, 10 * KIB).withLinks(10, 25), services, run -> fetchState(run, writers)),
                NO_FAILURE,
                COPIES.atMost(1.2),
                CATCH_UP.atMost(20_000));
    }

    static Case scripted(String name, Deployment deployment, Consumer<SiteRun> script, Goal... goals) {
        return scripted(name, new Trial.AtSites(deployment, script), goals);
    }

    static Case scripted(String name, Trial trial, Goal... goals) {
        return new Case(name, trial, trial, (setting, control) -> List.of(goals), setting -> setting.f() == 1);
    }

    static Consumer<SiteRun> steady(int seconds) {
        return run -> {
            run.settle();
            run.pass(seconds);
        };
    }

    /** Just before a checkpoint, a view change has most to prove. */
    private static void killPrimary(SiteRun run) {
        run.awaitCheckpoint(-4);
        run.beginMeasurement();
        run.kill(run.testbed().primary());
    }

    private static void endOverload(SiteRun run) {
        run.pass(15);
        run.keepClients(8);
        run.pass(10); // The other clients' calls end within their timeout.
        run.forgetFailures();
        run.pass(1);
        run.beginMeasurement();
        run.pass(20);
        run.state(SHARE, run.measurement().get(SHARE));
        run.pass(28); // No call may fail in the last view change that the overload has caused.
    }

    private static void tryPrimaries(SiteRun run) {
        run.testbed().faultyClient().askForTrials();
        run.pass(20);
    }

    private static void restartBackup(SiteRun run) {
        run.settle();
        int backup = run.testbed().primary() == 2 ? 1 : 2;
        run.kill(backup);
        run.pass(3);
        run.restart(backup);
        run.awaitCatchUp(backup);
        run.pass(10);
    }

    /** Replica 2 misses all calls. Its peers restart, which empties their history of batches, so it needs their state. */
    private static void fetchState(SiteRun run, int writers) {
        run.testbed().runUntil(Testbed.STARTED_NANOS, () -> false);
        run.kill(2);
        run.awaitCheckpoint(16);
        run.keepClients(writers);
        List<Integer> peers = List.of(0, 1, 3);
        peers.forEach(run::kill);
        run.pass(1);
        peers.forEach(run::restart);
        run.settle();
        run.restart(2);
        run.awaitCatchUp(2);
        run.measureCopiesOfState(FilledState.BYTES);
    }
}
