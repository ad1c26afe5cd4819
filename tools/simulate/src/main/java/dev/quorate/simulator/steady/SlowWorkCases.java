package dev.quorate.simulator.steady;

import static dev.quorate.simulator.steady.Figure.GAP;
import static dev.quorate.simulator.steady.Figure.SHARE;
import static dev.quorate.simulator.steady.Figure.WAIT;
import static dev.quorate.simulator.steady.SiteCases.NO_FAILURE;
import static dev.quorate.simulator.steady.SiteCases.scripted;
import static dev.quorate.simulator.steady.Testbed.MILLI;

import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import java.util.List;
import java.util.function.Consumer;

/**
 * The cases of {@code simulate sites} in which calls or signatures take time. Client 0 is a <i>neighbour</i> that makes one cheap call
 * at a time. Only its failures and waits count, because the others ask for more than the cluster can do.
 */
final class SlowWorkCases {
    private static final int CALL_BYTES = 100;
    private static final Goal ALL_SERVED =
            new Goal("every client is served", run -> run.rates().stream().allMatch(rate -> rate > 0));

    private SlowWorkCases() {}

    static List<Case> all() {
        return List.of(
                slow("service-deep-clients", busy(2, 512), 20, SHARE.atLeast(0.9), WAIT.atMost(500)),
                slow("service-12-clients", busy(12, 64), 20, SHARE.atLeast(0.9), WAIT.atMost(500)),
                slow("service-150-clients", busy(150, 4), 20, SHARE.atLeast(0.8), ALL_SERVED),
                // Their first calls alone take twice the timeout, so even the neighbour fails until those have drained.
                scripted("service-1000-clients", busy(1_000, 1), withCallsOf(20), SHARE.atLeast(0.8), ALL_SERVED),
                slow("service-far-away", busy(1, 512).withLinks(1_000, 50), 2, SHARE.atLeast(0.9), WAIT.atMost(1_000)),
                slow("service-fast-reads", busy(2, 512).withFastReads(), 20, SHARE.atLeast(0.8), WAIT.atMost(1_000)),
                scripted(
                        "service-costly-client",
                        busy(1, 1),
                        SlowWorkCases::floodWithCostlyCalls,
                        NO_FAILURE,
                        WAIT.atMost(2_500)),
                scripted(
                        "service-rare-report",
                        busy(12, 64),
                        SlowWorkCases::withRareReports,
                        NO_FAILURE,
                        WAIT.atMost(1_500)),
                scripted(
                        "service-varying-costs",
                        busy(6, 16),
                        SlowWorkCases::withVaryingCosts,
                        NO_FAILURE,
                        ALL_SERVED,
                        WAIT.atMost(2_500)),
                scripted(
                        "service-cheap-then-costly",
                        busy(1, 1),
                        SlowWorkCases::withCheapThenCostlyCalls,
                        NO_FAILURE,
                        Figure.RATE.atLeast(3.5)),
                scripted(
                        "service-costly-burst",
                        busy(1, 512),
                        SlowWorkCases::withCostlyBurst,
                        NO_FAILURE,
                        Figure.LONGEST_WAIT.atMost(4_500)),
                scripted(
                        "service-faster-primary",
                        busy(12, 64),
                        SlowWorkCases::withFasterPrimary,
                        NO_FAILURE,
                        Figure.LONGEST_WAIT.atMost(2_500)),
                timers("service-costly-timers", 1_000, (_, _) -> {}),
                timers("service-failing-timers", 200, (_, _) -> {
                    throw new OperationRefusedException("on purpose");
                }),
                scripted(
                        "service-timer-waves",
                        new Trial.AtSites(
                                busy(0, 1),
                                () -> new BlankResults.WithTimers(CALL_BYTES + 2, 21 + 16),
                                SlowWorkCases::withWavesOfTimers),
                        Figure.FAILED.atMost(1)),
                scripted(
                        "service-read-flood",
                        busy(12, 16),
                        SlowWorkCases::floodWithReads,
                        NO_FAILURE,
                        SHARE.atLeast(0.7)),
                scripted(
                        "service-timers",
                        new Trial.AtSites(
                                busy(2, 512),
                                () -> new BlankResults.WithTimers(CALL_BYTES, 1),
                                SlowWorkCases::withSlowTimers),
                        NO_FAILURE,
                        ALL_SERVED,
                        WAIT.atMost(2_500)),
                scripted(
                        "service-timer-backlog",
                        new Trial.AtSites(
                                busy(50, 1),
                                () -> new BlankResults.WithTimers(CALL_BYTES + 2, 100),
                                SlowWorkCases::withBacklogOfTimers),
                        NO_FAILURE,
                        ALL_SERVED,
                        Figure.RATE.atLeast(45)),
                signers("signers-failover", busy(3, 1), SlowWorkCases::failOver, GAP.atMost(3_000)),
                signers(
                        "signers-receipts",
                        busy(1, 512),
                        SlowWorkCases::floodWithReceipts,
                        Figure.LONGEST_WAIT.atMost(2_000)));
    }

    private static Deployment busy(int clients, int depth) {
        return Deployment.of(4, 1 + clients, CALL_BYTES).withDepth(depth).withLinks(1_000, 1);
    }

    private static Case slow(String name, Deployment deployment, int millis, Goal share, Goal other) {
        return scripted(name, deployment, withCallsOf(millis), NO_FAILURE, share, other);
    }

    private static Consumer<SiteRun> withCallsOf(int millis) {
        return run -> {
            run.setCallMillis(millis);
            besideNeighbour(run, 30, 60);
        };
    }

    /** One client sets 64 timers that are due at once, and leaves. */
    private static Case timers(String name, int millis, MapTimers.Handler handler) {
        Trial trial =
                new Trial.AtSites(busy(0, 1), () -> new BlankResults.WithTimers(CALL_BYTES + 2, 64, handler), run -> {
                    run.testbed().world().workTimes().setCalls(call -> call.isTimer() ? millis * MILLI : 0);
                    run.testbed().faultyClient().sendAtOnce(1, CALL_BYTES + 2);
                    besideNeighbour(run, 0, 40);
                });
        return scripted(name, trial, NO_FAILURE, Figure.LONGEST_WAIT.atMost(3 * millis));
    }

    private static Case signers(String name, Deployment deployment, Consumer<SiteRun> script, Goal goal) {
        Trial trial = setting -> {
            SiteRun run = new SiteRun(
                    setting, deployment, () -> new BlankResults(8), testbed -> {}, Members::withExternalKeys);
            script.accept(run);
            return run.measurement();
        };
        return scripted(name, trial, NO_FAILURE, goal);
    }

    private static void besideNeighbour(SiteRun run, int settlingSeconds, int seconds) {
        besideNeighbour(run, 100 * MILLI, settlingSeconds, seconds);
    }

    private static void besideNeighbour(SiteRun run, long pauseNanos, int settlingSeconds, int seconds) {
        Caller neighbour = run.testbed().callers().get(0);
        neighbour.setRequestBytes(CALL_BYTES + 1);
        neighbour.setPauseNanos(pauseNanos);
        neighbour.limitDepth(1);
        run.pass(settlingSeconds);
        run.beginMeasurement();
        long failedBefore = neighbour.failed();
        run.pass(seconds);
        run.state(Figure.FAILED, (double) (neighbour.failed() - failedBefore));
        run.state(Figure.LONGEST_WAIT, (double) neighbour.longestWaitNanos() / MILLI);
    }

    /** The faulty client keeps to no window. */
    private static void floodWithCostlyCalls(SiteRun run) {
        run.setCallMillis(2_000);
        run.keepClients(1);
        run.testbed().faultyClient().sendAtOnce(512, CALL_BYTES);
        besideNeighbour(run, 0, 60);
    }

    /** The neighbour's calls take a second each, but less than its share of the time. */
    private static void withRareReports(SiteRun run) {
        run.testbed().world().workTimes().setCalls(call -> (call.client().value() == 0 ? 1_000 : 20) * MILLI);
        besideNeighbour(run, 20_000 * MILLI, 30, 80);
    }

    /** Each client in turn goes from calls of 2 ms to calls of 50 ms, for five seconds. */
    private static void withVaryingCosts(SiteRun run) {
        World world = run.testbed().world();
        world.workTimes()
                .setCalls(call -> (call.client().value() == world.now() / (5_000 * MILLI) % 7 ? 50 : 2) * MILLI);
        besideNeighbour(run, 10, 40);
    }

    /** Ordered at once, each wave would hold the service for four seconds out of five. */
    private static void withCheapThenCostlyCalls(SiteRun run) {
        run.setCallMillis(20);
        run.keepClients(1);
        run.testbed().faultyClient().sendCheapThenCostly(CALL_BYTES, 5_000 * MILLI);
        besideNeighbour(run, 0, 60);
    }

    /** A correct client's calls are free for two seconds, and then take 100 ms. */
    private static void withCostlyBurst(SiteRun run) {
        run.testbed().after(2_000 * MILLI, () -> run.setCallMillis(100));
        besideNeighbour(run, 0, 30);
    }

    /** The services of the backups stand still for three quarters of the time. */
    private static void withFasterPrimary(SiteRun run) {
        Testbed testbed = run.testbed();
        testbed.every(400 * MILLI, () -> {
            for (SimReplica replica : testbed.replicas()) {
                if (replica.id().value() != testbed.primary()) {
                    replica.hangService();
                    testbed.after(300 * MILLI, replica::resumeService);
                }
            }
        });
        run.setCallMillis(20);
        besideNeighbour(run, 0, 40);
    }

    private static void floodWithReads(SiteRun run) {
        run.testbed().faultyClient().floodWithReads(CALL_BYTES);
        withCallsOf(20).accept(run);
    }

    /** The calls themselves are free, but each causes a timer of 20 ms. */
    private static void withSlowTimers(SiteRun run) {
        run.testbed().world().workTimes().setCalls(call -> call.isTimer() ? 20 * MILLI : 0);
        besideNeighbour(run, 30, 60);
    }

    /** One client sets a minute's worth of timers, and leaves. The calls of the others are free, and come one by one. */
    private static void withBacklogOfTimers(SiteRun run) {
        run.testbed().world().workTimes().setCalls(call -> call.isTimer() ? 20 * MILLI : 0);
        List<Caller> callers = run.testbed().callers();
        for (int i = 0; i < callers.size(); i++) {
            callers.get(i).setPauseNanos((200 + 10L * i) * MILLI);
        }
        run.testbed().faultyClient().sendAtOnce(30, CALL_BYTES + 2);
        besideNeighbour(run, 10, 30);
    }

    /** Again and again, 21 free timers earn a full turn for 16 of a second each. Nothing can foresee the first such turn. */
    private static void withWavesOfTimers(SiteRun run) {
        Testbed testbed = run.testbed();
        testbed.world()
                .workTimes()
                .setCalls(call -> call.isTimer() && call.bytes().at(0) >= 21 ? 1_000 * MILLI : 0);
        for (int wave = 0; wave < 4; wave++) {
            int calls = wave + 1;
            testbed.after(wave * 20_000L * MILLI, () -> testbed.faultyClient().sendAtOnce(calls, CALL_BYTES + 2));
        }
        besideNeighbour(run, 0, 80);
    }

    private static void failOver(SiteRun run) {
        run.awaitCheckpoint(-28);
        run.setSignatureMillis(125);
        run.beginMeasurement();
        run.kill(run.testbed().primary());
        run.pass(15);
    }

    private static void floodWithReceipts(SiteRun run) {
        run.setSignatureMillis(10);
        run.testbed().callers().get(1).askForReceipts();
        besideNeighbour(run, 0, 20);
    }
}
