package dev.quorate.simulator.steady;

import static dev.quorate.simulator.steady.Figure.COPIES;
import static dev.quorate.simulator.steady.Figure.FAILED;
import static dev.quorate.simulator.steady.Figure.RATE;
import static dev.quorate.simulator.steady.Figure.SHARE;
import static dev.quorate.simulator.steady.Figure.WAIT;
import static dev.quorate.simulator.steady.SiteCases.NO_FAILURE;
import static dev.quorate.simulator.steady.SiteCases.full;
import static dev.quorate.simulator.steady.SiteCases.scripted;
import static dev.quorate.simulator.steady.SiteCases.steady;

import dev.quorate.core.ClientId;
import dev.quorate.simulator.byzantine.SpoilParts;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The cases of {@code simulate sites} in which many callers share a client, or answers fill the links. */
final class ClientCases {
    private static final int MB = 1_000_000;
    private static final int WATCHERS = 250;
    private static final int WRITES = 30;
    private static final int SEEDS_IN_A_MEAN = 8;
    private static final int VALUE_BYTES = 1_300;
    private static final Goal SENT_ONCE = COPIES.atMost(1.25);

    private ClientCases() {}

    static List<Case> all() {
        return Stream.of(
                        sharedClients(),
                        answers("results", UnaryOperator.identity()),
                        answers("reads", Deployment::withFastReads),
                        networks(),
                        List.of(
                                watchers("watchers-of-one-range", 1, 10),
                                watchers("watchers-of-many-ranges", WATCHERS, 50),
                                watchers("watchers-on-thin-links", WATCHERS, 10)),
                        spoiledParts())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Case> sharedClients() {
        Deployment importer = Deployment.of(4, 1, 100_000).withDepth(32);
        return List.of(
                scripted(
                        "one-client-beside-small-calls",
                        Deployment.of(4, 2, 100_000).withDepth(32),
                        ClientCases::importBesideNeighbour,
                        NO_FAILURE,
                        SHARE.atLeast(0.85),
                        WAIT.atMost(600)),
                full("one-client-deep", importer.withDepth(52), 30, 0.85),
                full("one-client-far-away", importer.withLinks(50, 100), 15, 0.75),
                scripted("one-client-overload", importer.withDepth(128), steady(30), SHARE.atLeast(0.85)),
                scripted(
                        "one-client-small-calls",
                        Deployment.of(4, 1, 100).withDepth(256).withLinks(200, 50),
                        steady(3),
                        NO_FAILURE,
                        RATE.atLeast(490),
                        WAIT.atMost(400)));
    }

    private static void importBesideNeighbour(SiteRun run) {
        Caller neighbour = run.testbed().callers().get(0);
        neighbour.setRequestBytes(100);
        neighbour.limitDepth(2);
        steady(20).accept(run);
    }

    private static List<Case> answers(String prefix, UnaryOperator<Deployment> kind) {
        return List.of(
                served(prefix + "-crowd", kind.apply(fetching(24, MB)), steady(20)),
                served(prefix + "-deep-1MB", kind.apply(fetching(2, MB).withDepth(32)), steady(20)),
                served(
                        prefix + "-deep-10kB",
                        kind.apply(fetching(4, 10_000).withDepth(256).withLinks(10, 25)),
                        steady(5)),
                overloaded(prefix + "-overload", kind.apply(fetching(64, MB))));
    }

    private static List<Case> networks() {
        return List.of(
                scripted(
                        "results-overload-200-clients",
                        fetching(200, 300_000).withLinks(10, 25),
                        run -> {
                            run.pass(15); // Until each client has found f+1 links slow.
                            steady(20).accept(run);
                        },
                        SHARE.atLeast(0.75)),
                overloaded("results-overload-deep", fetching(2, MB).withDepth(64)),
                overloaded("results-overload-100kB", fetching(32, 100_000).withDepth(32)),
                overloaded("results-overload-250kB", fetching(64, 250_000).withDepth(4)),
                served("results-far-away", fetching(1, MB).withDepth(32).withLinks(20, 150), steady(15)),
                served("results-lossy-links", fetching(24, MB).withLinks(10, 25), run -> {
                    run.losePackets(0.02);
                    steady(30).accept(run);
                }),
                scripted(
                        "results-thin-client",
                        fetching(1, MB).withDepth(3),
                        run -> {
                            run.narrowClient(0, 5);
                            steady(40).accept(run);
                        },
                        NO_FAILURE,
                        SENT_ONCE,
                        RATE.atLeast(0.5)),
                scripted(
                        "results-failover",
                        meanShare(new Trial.AtSites(fetching(12, MB), run -> {
                            run.settle();
                            run.kill(0);
                            run.pass(15);
                        })),
                        NO_FAILURE,
                        SENT_ONCE,
                        Figure.GAP.atMost(2_000),
                        SHARE.atLeast(0.55)));
    }

    /** The sessions' ids choose the replicas, which moves the share of a short run by a tenth. The other figures are the highest. */
    private static Trial meanShare(Trial trial) {
        return setting -> {
            List<Measurement> runs = IntStream.range(0, SEEDS_IN_A_MEAN)
                    .mapToObj(i -> trial.measure(setting.withSeed(setting.seed() + i)))
                    .toList();
            Map<Figure, Double> figures = new EnumMap<>(Figure.class);
            runs.forEach(run -> run.figures().forEach((figure, value) -> figures.merge(figure, value, Math::max)));
            figures.put(
                    SHARE,
                    runs.stream()
                            .mapToDouble(run -> run.figures().get(SHARE))
                            .average()
                            .orElseThrow());
            return new Measurement(runs.get(0).load(), figures, runs.get(0).rates());
        };
    }

    /** The correct replicas have three quarters of the uplinks. */
    private static List<Case> spoiledParts() {
        Deployment deployment = fetching(4, MB).withDepth(4);
        return Stream.of(SpoilParts.Way.values())
                .map(way -> scripted(
                        "results-replica-" + way.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                        setting -> {
                            SiteRun run = new SiteRun(
                                    setting,
                                    deployment,
                                    () -> new BlankResults(MB),
                                    testbed -> testbed.corrupt(2, new SpoilParts(way)));
                            steady(15).accept(run);
                            return run.measurement();
                        },
                        NO_FAILURE,
                        SHARE.atLeast(0.55)))
                .toList();
    }

    /** Four clients watch what a fifth writes. Each change that a watcher misses counts as a failure. */
    private static Case watchers(String name, int ranges, int mbit) {
        Deployment deployment = Deployment.of(4, 5, VALUE_BYTES).withLinks(mbit, 10);
        return scripted(
                name,
                new Trial.AtSites(deployment, Watchers.Service::new, run -> watch(run, ranges)),
                NO_FAILURE,
                COPIES.atMost(1.5));
    }

    private static void watch(SiteRun run, int ranges) {
        List<Watchers> clients = IntStream.rangeClosed(1, 4)
                .mapToObj(id -> new Watchers(run.testbed().world(), new ClientId(id), WATCHERS, ranges))
                .toList();
        LongSupplier changes =
                () -> clients.stream().mapToLong(Watchers::changes).sum();
        run.keepClients(1);
        run.awaitResults(WRITES);
        run.keepClients(0);
        long due = (long) WRITES * WATCHERS * clients.size();
        run.awaitCatchUp(() -> changes.getAsLong() >= due);
        double sent = clients.stream().mapToDouble(Watchers::receivedBytes).sum()
                / run.testbed().replicas().size();
        run.state(FAILED, (double) (due - changes.getAsLong()));
        run.state(COPIES, sent / (changes.getAsLong() * VALUE_BYTES));
    }

    private static Deployment fetching(int clients, int resultBytes) {
        return Deployment.of(4, clients, 16).withResults(resultBytes);
    }

    private static Case served(String name, Deployment deployment, Consumer<SiteRun> script) {
        return scripted(name, deployment, script, NO_FAILURE, SENT_ONCE, SHARE.atLeast(0.75));
    }

    private static Case overloaded(String name, Deployment deployment) {
        return scripted(name, deployment.withLinks(10, 25), steady(40), SHARE.atLeast(0.75));
    }
}
