package dev.quorate.sample.kv.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.InvocationException;
import dev.quorate.sample.kv.load.LoadLoop;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/** Loads on a cluster that answers when the test says so, on virtual time. */
class BenchPeriodsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final VirtualTime time = new VirtualTime();
    private int underWay;
    private int mostUnderWay;

    private static final class VirtualTime implements LoadLoop.Clock {
        private record Task(long at, Runnable what) {}

        private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::at));
        private long now;

        @Override
        public long nanos() {
            return now;
        }

        @Override
        public void after(long nanos, Runnable task) {
            tasks.add(new Task(now + nanos, task));
        }

        void runToTheEnd() {
            while (!tasks.isEmpty()) {
                Task next = tasks.poll();
                now = next.at;
                next.what.run();
            }
        }
    }

    /** A load of one client, run to its end. {@code takes} tells in ms how long a request takes that is sent at some ms. */
    private BenchPeriods run(BenchLoad load, Duration warmup, int seconds, int runs, LongUnaryOperator takes) {
        LoadLoop.Caller client = () -> {
            CompletableFuture<Void> result = new CompletableFuture<>();
            mostUnderWay = Math.max(mostUnderWay, ++underWay);
            time.after(millis(takes.applyAsLong(time.now / millis(1))), () -> {
                underWay--;
                result.complete(null);
            });
            return result;
        };
        BenchPeriods periods = new BenchPeriods(time, warmup, Duration.ofSeconds(seconds), runs);
        CompletableFuture<Void> end = periods.start(load, Collections.nCopies(load.clients(), client));
        time.runToTheEnd();
        assertThat(end).isCompleted();
        return periods;
    }

    private static long millis(long number) {
        return TimeUnit.MILLISECONDS.toNanos(number);
    }

    private static double millis(Histogram latencies, double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    private static BenchLoad rate(int clients, int underWay, int rate) {
        return new BenchLoad(clients, underWay, OptionalInt.of(rate));
    }

    private static BenchLoad closed(int clients, int underWay) {
        return new BenchLoad(clients, underWay, OptionalInt.empty());
    }

    /** Each request takes 1 ms, but for one second nothing is answered. */
    private static long withAPause(long at) {
        return (at >= 4_000 && at < 5_000 ? 5_000 - at : 0) + 1;
    }

    @Test
    void atARateAPauseShowsInAllRequestsThatWereDueMeanwhile() {
        BenchPeriods periods = run(rate(1, 8, 100), SECOND, 10, 1, BenchPeriodsTest::withAPause);
        Histogram latencies = periods.latencies(0);
        assertThat(latencies.getTotalCount()).isEqualTo(1_000);
        assertThat(millis(latencies, 89)).isBetween(0.9, 1.1);
        assertThat(millis(latencies, 95)).isBetween(480.0, 520.0);
        assertThat(millis(latencies, 100)).isBetween(990.0, 1_010.0);
        assertThat(mostUnderWay).isBetween(100, 101);
    }

    @Test
    void inAClosedLoopItShowsInThoseThatWereUnderWay() {
        BenchPeriods periods = run(closed(1, 8), SECOND, 10, 1, BenchPeriodsTest::withAPause);
        assertThat(millis(periods.latencies(0), 99.9)).isBetween(0.9, 1.1);
        assertThat(millis(periods.latencies(0), 100)).isBetween(990.0, 1_010.0);
        assertThat(mostUnderWay).isEqualTo(8);
    }

    @Test
    void aRateIsOfferedWhateverTheClientsDoWithIt() {
        LoadLoop.Caller refuses = () -> CompletableFuture.failedFuture(
                new CompletionException(new InvocationException(InvocationException.Reason.OVERLOADED, "too many")));
        LoadLoop.Caller isSlow = () -> {
            CompletableFuture<Void> result = new CompletableFuture<>();
            time.after(millis(5_000), () -> result.complete(null));
            return result;
        };
        BenchPeriods periods = new BenchPeriods(time, Duration.ZERO, SECOND, 1);
        CompletableFuture<Void> end = periods.start(rate(2, 1, 20), List.of(refuses, isSlow));
        time.runToTheEnd();
        assertThat(end).isCompleted();
        assertThat(List.of(
                        periods.loop().offered(),
                        periods.loop().refused(),
                        periods.loop().answered(),
                        periods.loop().failed()))
                .containsExactly(20L, 10L, 10L, 0L);
        assertThat(periods.latencies(0).getTotalCount()).isEqualTo(10);
    }

    @Test
    void whatCouldNotBeOfferedInTheWarmUpIsLeftThere() {
        LoadLoop.Caller blocksAtFirst = () -> {
            time.now = Math.max(time.now, millis(1_000));
            return CompletableFuture.completedFuture(null);
        };
        BenchPeriods periods = new BenchPeriods(time, SECOND, SECOND, 1);
        CompletableFuture<Void> end = periods.start(rate(1, 1, 20), List.of(blocksAtFirst));
        time.runToTheEnd();
        assertThat(end).isCompleted();
        assertThat(periods.loop().offered()).isEqualTo(21);
    }

    @Test
    void theLatenciesOfTheWarmUpAreLeftThere() {
        BenchPeriods periods = run(rate(1, 1, 20), SECOND, 10, 1, at -> at < 1_000 ? 500 : 1);
        assertThat(periods.latencies(0).getTotalCount()).isEqualTo(200);
        assertThat(millis(periods.latencies(0), 100)).isLessThan(2);
    }

    @Test
    void eachRunHasItsOwnLatencies() {
        BenchPeriods periods = run(closed(2, 1), SECOND, 2, 3, at -> at < 3_000 ? 10 : at < 5_000 ? 20 : 40);
        assertThat(List.of(0, 1, 2)).allSatisfy(run -> {
            assertThat(millis(periods.latencies(run), 50)).isBetween(9.9 * (1 << run), 10.1 * (1 << run));
            assertThat(periods.latencies(run).getTotalCount()).isEqualTo(400 >> run);
        });
    }

    @Test
    void aRequestThatFailsIsCountedAndLeadsToTheNextOne() {
        LoadLoop.Caller client = () -> {
            CompletableFuture<Void> result = new CompletableFuture<>();
            time.after(millis(100), () -> result.completeExceptionally(new IllegalStateException("no")));
            return result;
        };
        BenchPeriods periods = new BenchPeriods(time, Duration.ZERO, SECOND, 1);
        CompletableFuture<Void> end = periods.start(closed(1, 1), List.of(client));
        time.runToTheEnd();
        assertThat(end).isCompleted();
        assertThat(periods.loop().failed()).isEqualTo(10);
        assertThat(periods.loop().lastFailure()).hasMessage("no");
        assertThat(periods.loop().answered()).isZero();
    }
}
