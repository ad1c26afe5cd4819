package dev.quorate.benchmark.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/** Gives two clusters equal work in short turns, so that they meet the same noise and warm up equally. */
record Lockstep(Side ours, Side theirs, Load load, Consumer<String> progress) {
    /** Each look at the verdict is another chance to be wrong, so the rounds double between looks. */
    static final int FIRST_LOOK = 20;

    /** A cluster with its clients. */
    interface Side {
        void write(Load load, int count) throws IOException, InterruptedException;

        /** The cost since the last call, including background work between turns. */
        Cost endRound() throws IOException, InterruptedException;
    }

    record Cost(double cpuMicros, double allocatedBytes) {
        Cost per(int writes) {
            return new Cost(cpuMicros / writes, allocatedBytes / writes);
        }
    }

    /** The cost per write in each round. */
    record Rounds(List<Cost> ours, List<Cost> theirs) {
        Rounds() {
            this(new ArrayList<>(), new ArrayList<>());
        }

        Ratio ratio(ToDoubleFunction<Cost> figure) {
            return Ratio.of(ours, theirs, figure);
        }

        Verdict verdict(int limitPercent) {
            return Verdict.of(ratio(Cost::cpuMicros), limitPercent)
                    .worse(Verdict.of(ratio(Cost::allocatedBytes), limitPercent));
        }
    }

    void warmUp(int rounds) throws IOException, InterruptedException {
        for (int round = 1; round <= rounds; round++) {
            progress.accept(load + ": warming up, round " + round + " of " + rounds);
            addRound(new Rounds());
        }
    }

    /** Stops as soon as a look finds a verdict. */
    Rounds measure(int maxRounds, int limitPercent) throws IOException, InterruptedException {
        Rounds rounds = new Rounds();
        int nextLook = FIRST_LOOK;
        for (int round = 1; round <= maxRounds; round++) {
            addRound(rounds);
            progress.accept(load + ": round " + round + " of " + Math.min(nextLook, maxRounds) + ", CPU "
                    + rounds.ratio(Cost::cpuMicros).show(3) + ", allocation "
                    + rounds.ratio(Cost::allocatedBytes).show(3));
            if (round == nextLook) {
                if (rounds.verdict(limitPercent) != Verdict.UNDECIDED) {
                    break;
                }
                nextLook *= 2;
            }
        }
        return rounds;
    }

    private void addRound(Rounds rounds) throws IOException, InterruptedException {
        // A machine's speed changes within a second, so a turn must be much shorter.
        int writes = 2 * load.callers();
        int turns = load.callers() == 1 ? 32 : 4;
        List<Side> order = new ArrayList<>(List.of(ours, theirs));
        for (int turn = 0; turn < turns; turn++) {
            Collections.shuffle(order);
            for (Side side : order) {
                side.write(load, writes);
            }
        }
        rounds.ours().add(ours.endRound().per(turns * writes));
        rounds.theirs().add(theirs.endRound().per(turns * writes));
    }
}
