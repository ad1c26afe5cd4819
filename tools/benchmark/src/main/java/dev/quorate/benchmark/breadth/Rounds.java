package dev.quorate.benchmark.breadth;

import dev.quorate.benchmark.compare.Meter;
import dev.quorate.benchmark.compare.Quiet;
import dev.quorate.operator.cli.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Measures both systems in turns.
 *
 * @param turn for how long a system repeats an operation
 */
record Rounds(Side ours, Side theirs, int count, Duration warmup, Duration turn, Progress progress) {
    /** PostgreSQL has only its driver's code to compile. */
    private static final int THEIR_WARMUP_DIVISOR = 4;

    /** Makes a call, and checks its result. */
    interface Step {
        void run(Side side, Stopwatch watch) throws IOException, InterruptedException;
    }

    /** What is repeated. */
    record Operation(String name, boolean writes, Step step) {}

    /** Works on the rows from one id to just before another. */
    interface Slice {
        void run(Side side, long from, long end, Stopwatch watch) throws IOException, InterruptedException;
    }

    private interface Turn {
        /** Returns the number by which its times are divided to give their share in the result. */
        long take(Side side, int round, Stopwatch watch) throws IOException, InterruptedException;
    }

    private record Tally(Side side, Meter meter, List<Long> nanos, List<Long> divisors) {
        Tally(Side side) throws IOException {
            this(side, new Meter(side.servers()), new ArrayList<>(), new ArrayList<>());
        }

        Result.Figures figures() {
            return new Result.Figures(shares(nanos), shares(meter.nanosOfBusiest()), meter.residentMib());
        }

        private List<Double> shares(List<Long> times) {
            return IntStream.range(0, times.size())
                    .mapToObj(round -> times.get(round) / 1e6 / divisors.get(round))
                    .toList();
        }
    }

    List<Side> sides() {
        return List.of(ours, theirs);
    }

    /** Repeats the steps in their order, at least once. */
    void warmUp(Part part, List<Step> steps) throws IOException, InterruptedException {
        progress.say(part + ": warming up");
        Step all = (side, watch) -> {
            for (Step step : steps) {
                step.run(side, watch);
            }
        };
        repeat(all, ours, warmup, new Stopwatch());
        repeat(all, theirs, warmup.dividedBy(THEIR_WARMUP_DIVISOR), new Stopwatch());
    }

    private static long repeat(Step step, Side side, Duration length, Stopwatch watch)
            throws IOException, InterruptedException {
        long began = System.nanoTime();
        long calls = 0;
        do {
            step.run(side, watch);
            calls++;
        } while (System.nanoTime() - began < length.toNanos());
        return calls;
    }

    /** The mean of one operation. */
    Result ofEach(Operation operation) throws IOException, InterruptedException {
        settle(Quiet.BRIEF);
        return measure(operation.name(), (side, _, watch) -> {
            long calls = repeat(operation.step(), side, turn, watch);
            if (operation.writes()) {
                settle(Quiet.BRIEF);
            }
            return calls * count;
        });
    }

    /** The total of writing to the first rows, a slice in each round. Its CPU time includes a last checkpoint, and what follows that. */
    Result ofAll(String name, long rows, Slice slice) throws IOException, InterruptedException {
        tidy();
        return measure(name, (side, round, watch) -> {
            slice.run(side, rows * round / count, rows * (round + 1) / count, watch);
            boolean isLast = round == count - 1;
            if (isLast) {
                side.checkpoint();
            }
            settle(isLast ? Quiet.LASTING : Quiet.BRIEF);
            return 1;
        });
    }

    /** Finishes what earlier writes have left, so that the next measurement is not charged for it. */
    void tidy() throws IOException, InterruptedException {
        progress.say("writing checkpoints");
        for (Side side : sides()) {
            side.maintain();
            side.checkpoint();
        }
        settle(Quiet.LASTING);
    }

    private Result measure(String name, Turn work) throws IOException, InterruptedException {
        List<Tally> tallies = List.of(new Tally(ours), new Tally(theirs));
        for (int round = 0; round < count; round++) {
            progress.say(name + ": round " + (round + 1) + " of " + count);
            for (Tally tally : round % 2 == 0 ? tallies : tallies.reversed()) {
                Stopwatch watch = new Stopwatch();
                tally.divisors().add(work.take(tally.side(), round, watch));
                tally.nanos().add(watch.nanos());
            }
            for (Tally tally : tallies) {
                tally.meter().endRound();
            }
        }
        for (Tally tally : tallies) {
            tally.meter().sampleMemory();
        }
        return new Result(name, tallies.getFirst().figures(), tallies.getLast().figures());
    }

    private void settle(Quiet quiet) throws IOException, InterruptedException {
        if (!quiet.await(List.of(ours.servers(), theirs.servers()))) {
            progress.say("going on, although the servers still write after " + Quiet.MAX_SECONDS + " s");
        }
    }
}
