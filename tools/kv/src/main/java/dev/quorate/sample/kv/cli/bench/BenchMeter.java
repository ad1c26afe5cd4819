package dev.quorate.sample.kv.cli.bench;

import dev.quorate.core.BftClient;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.local.ReplicaTraffic;
import dev.quorate.sample.kv.load.LoadLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Reads what a cluster and this process have done and used up so far. What cannot be told is not a number ({@link
 * Double#NaN}).
 */
final class BenchMeter {
    private final BftClient client;
    private final List<ReplicaProcess> replicas;
    /** This process, and then the replicas if they are known. */
    private final List<ProcessHandle> processes;

    /**
     * @param client for asking the replicas
     * @param replicas their processes; empty if they are not known
     */
    BenchMeter(BftClient client, List<ReplicaProcess> replicas) {
        this.client = client;
        this.replicas = replicas;
        this.processes = Stream.concat(
                        Stream.of(ProcessHandle.current()), replicas.stream().map(ReplicaProcess::handle))
                .toList();
    }

    /**
     * One look at the meter.
     *
     * @param answered how many requests had a result
     * @param offered how many were given to the clients
     * @param refused how many the clients refused
     * @param position up to where the replicas have executed; they are asked meanwhile
     * @param cpuMicros of each process, since its start
     * @param traffic of all replicas together, since their start
     */
    record Reading(
            long nanos,
            long answered,
            long offered,
            long refused,
            CompletableFuture<Double> position,
            List<Double> cpuMicros,
            CompletableFuture<Optional<ReplicaTraffic>> traffic) {
        /** What happened between two readings. */
        static BenchRun between(Reading first, Reading last, Histogram latencies) {
            long requests = last.answered - first.answered;
            double seconds = (last.nanos - first.nanos) / 1e9;
            double positions = last.position.join() - first.position.join();
            List<Double> cpu = IntStream.range(0, first.cpuMicros.size())
                    .mapToObj(i -> (last.cpuMicros.get(i) - first.cpuMicros.get(i)) / requests)
                    .toList();
            return new BenchRun(
                    requests,
                    requests / seconds,
                    (last.offered - first.offered) / seconds,
                    (last.refused - first.refused) / seconds,
                    latencies,
                    requests / positions,
                    cpu.get(0),
                    cpu.subList(1, cpu.size()),
                    last.traffic.join().flatMap(until -> first.traffic.join().map(until::minus)));
        }
    }

    Reading read(LoadLoop loop) throws InterruptedException {
        long now = System.nanoTime();
        long answered = loop.answered();
        long offered = loop.offered();
        long refused = loop.refused();
        List<Double> cpuMicros = processes.stream().map(BenchMeter::cpuMicros).toList();
        return new Reading(
                now,
                answered,
                offered,
                refused,
                statuses()
                        .thenApply(
                                all -> median(all, status -> status.executed().value())),
                cpuMicros,
                traffic());
    }

    /** The numbers of an epoch and of a view in it; not a number if the replicas did not say. */
    record Views(double epoch, double view) {
        /** Not a number if another epoch has begun: its views count from 0 again. */
        double since(Views earlier) {
            return epoch == earlier.epoch ? view - earlier.view : Double.NaN;
        }
    }

    /** Asks the replicas in which view they are. */
    CompletableFuture<Views> view() {
        return statuses()
                .thenApply(all -> new Views(
                        median(all, ReplicaStatus::epoch),
                        median(all, status -> status.view().number())));
    }

    private static double cpuMicros(ProcessHandle process) {
        return process.info()
                .totalCpuDuration()
                .map(Duration::toNanos)
                .map(nanos -> nanos / 1e3)
                .orElse(Double.NaN);
    }

    /** What the replica in the middle says: whether some are behind or lie makes no difference. */
    private static double median(List<ReplicaStatus> statuses, ToDoubleFunction<ReplicaStatus> figure) {
        return Spread.of(statuses.stream().mapToDouble(figure).toArray()).median();
    }

    /** The status of each replica that answers. */
    private CompletableFuture<List<ReplicaStatus>> statuses() {
        List<CompletableFuture<Optional<ReplicaStatus>>> answers = client.inspect().values().stream()
                .map(answer -> answer.handle((status, failure) -> Optional.ofNullable(status)))
                .toList();
        return CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> answers.stream()
                        .flatMap(answer -> answer.join().stream())
                        .toList());
    }

    /** Scrapes the replicas in the background: the caller counts each second's requests, and must not miss a second. */
    CompletableFuture<Optional<ReplicaTraffic>> traffic() {
        return CompletableFuture.supplyAsync(this::scrape);
    }

    private Optional<ReplicaTraffic> scrape() {
        ReplicaTraffic sum = ReplicaTraffic.NONE;
        for (ReplicaProcess replica : replicas) {
            Optional<ReplicaTraffic> one = replica.traffic();
            if (one.isEmpty()) {
                return one;
            }
            sum = sum.plus(one.get());
        }
        return replicas.isEmpty() ? Optional.empty() : Optional.of(sum);
    }
}
