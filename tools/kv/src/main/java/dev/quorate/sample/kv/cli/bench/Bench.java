package dev.quorate.sample.kv.cli.bench;

import dev.quorate.core.ClusterConfig;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.Progress;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.shared.Connections;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.load.LoadClock;
import dev.quorate.sample.kv.load.LoadLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Measurements of a cluster that runs.
 *
 * @param measured how long each run takes
 * @param timeout how long a client waits for a result
 * @param state what the store is filled with and written to; empty if requests leave it alone
 * @param recovery whether to measure how a replica recovers, under the last load
 */
record Bench(
        int requestBytes,
        int replyBytes,
        Duration warmup,
        Duration measured,
        int runs,
        Duration timeout,
        Optional<BenchState> state,
        boolean recovery) {
    private static final Duration SETTLING = Duration.ofSeconds(1);

    /**
     * All that was measured.
     *
     * @param results in the order of the loads
     * @param footprints of each replica after the loads; empty unless the cluster is local
     */
    record Outcome(List<BenchResult> results, List<BenchFootprint> footprints, Optional<BenchRecovery> recovery) {}

    /**
     * Measures one load after the other. The heaviest comes first: one warm-up is enough then, and clients that are not
     * needed any more can go.
     *
     * @param loads from the lightest to the heaviest
     * @param local the replicas' processes, if they are known
     */
    Outcome run(
            KvFolder folder,
            ClusterConfig config,
            Optional<LocalCluster> local,
            List<BenchLoad> loads,
            Progress progress)
            throws IOException, InterruptedException {
        Deque<BenchResult> results = new ArrayDeque<>();
        List<KvClient> connected = new ArrayList<>();
        List<KvClient> scanners = new ArrayList<>();
        try {
            int most = loads.getLast().clients();
            boolean scans = state.filter(BenchState::scans).isPresent();
            Connections.open(most + (scans ? 1 : 0), folder, config, timeout, connected, progress);
            if (scans) {
                scanners.add(connected.remove(most));
            }
            if (state.isPresent()) {
                state.get().fill(connected.get(0), timeout, progress);
            }
            BenchMeter meter = new BenchMeter(
                    connected.get(0).bft(), local.map(LocalCluster::all).orElse(List.of()));
            for (int i = loads.size() - 1; i >= 0; i--) {
                BenchLoad load = loads.get(i);
                while (connected.size() > load.clients()) {
                    connected.removeLast().close();
                }
                if (loads.size() > 1) {
                    progress.say(load.name());
                }
                results.addFirst(
                        measure(load, results.isEmpty() ? warmup : settling(), connected, scanners, meter, progress));
            }
            List<BenchFootprint> footprints = local.stream()
                    .flatMap(cluster ->
                            config.replicas().stream().map(replica -> BenchFootprint.of(cluster, replica.id())))
                    .toList();
            if (recovery && state.isPresent()) {
                BenchState.displaceFills(connected.get(0), timeout);
            }
            return new Outcome(
                    List.copyOf(results),
                    footprints,
                    recovery
                            ? Optional.of(BenchRecovery.measure(
                                    local.orElseThrow(), loads.get(0), senders(connected), progress))
                            : Optional.empty());
        } finally {
            progress.end();
            connected.forEach(KvClient::close);
            scanners.forEach(KvClient::close);
        }
    }

    private List<LoadLoop.Caller> senders(List<KvClient> clients) {
        Bytes padding = Bytes.wrap(new byte[valueBytes()]);
        return clients.stream()
                .<LoadLoop.Caller>map(client -> () -> send(client, padding))
                .toList();
    }

    /** The length of the value in each write. */
    int valueBytes() {
        return state.filter(some -> some.mix().isPresent())
                .map(BenchState::entryBytes)
                .orElse(requestBytes);
    }

    private CompletableFuture<Void> send(KvClient client, Bytes padding) {
        return state.isPresent() ? state.get().send(client, padding) : client.noop(padding, replyBytes);
    }

    /** What a warm cluster needs to get used to another load. */
    private Duration settling() {
        return warmup.compareTo(SETTLING) < 0 ? warmup : SETTLING;
    }

    private BenchResult measure(
            BenchLoad load,
            Duration before,
            List<KvClient> clients,
            List<KvClient> scanners,
            BenchMeter meter,
            Progress progress)
            throws InterruptedException {
        // A replica's first scrape takes seconds under load, which would distort the first run.
        meter.traffic().join();
        BenchMeter.Views firstView = meter.view().join();
        try (LoadClock clock = new LoadClock()) {
            BenchPeriods periods = new BenchPeriods(clock, before, measured, runs);
            LoadLoop loop = periods.loop();
            LoadLoop scans = new BenchPeriods(clock, before, measured, runs).loop();
            List<LoadLoop.Caller> scanning = scanners.stream()
                    .<LoadLoop.Caller>map(client -> () -> state.orElseThrow().scan(client))
                    .toList();
            CompletableFuture<Void> end =
                    CompletableFuture.allOf(periods.start(load, senders(clients)), scans.startClosed(scanning));
            BenchSeconds seconds = new BenchSeconds(loop, clock, before, progress);
            List<BenchMeter.Reading> readings = new ArrayList<>();
            seconds.watchUntil(before);
            CompletableFuture<BenchMeter.Views> warmView = meter.view();
            for (int run = 0; run <= runs; run++) {
                seconds.watchUntil(before.plus(measured.multipliedBy(run)));
                readings.add(meter.read(loop));
            }
            // The last requests end by themselves, with a result or with the client's timeout.
            end.join();
            List<BenchRun> outcomes = IntStream.range(0, runs)
                    .mapToObj(run -> BenchMeter.Reading.between(
                            readings.get(run), readings.get(run + 1), periods.latencies(run)))
                    .toList();
            return new BenchResult(
                    load,
                    outcomes,
                    seconds.answered(),
                    loop.failed() + scans.failed(),
                    loop.failed() > 0 ? loop.lastFailure() : scans.lastFailure(),
                    warmView.join().since(firstView),
                    meter.view().join().since(warmView.join()));
        }
    }
}
