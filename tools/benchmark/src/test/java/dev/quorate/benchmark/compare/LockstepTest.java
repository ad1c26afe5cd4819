package dev.quorate.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockstepTest {
    /** Has a given cost per write in each round. */
    private static final class FakeSide implements Lockstep.Side {
        private final IntFunction<Lockstep.Cost> costInRound;
        private int round;
        private int writes;

        FakeSide(IntFunction<Lockstep.Cost> costInRound) {
            this.costInRound = costInRound;
        }

        @Override
        public void write(Load load, int count) {
            writes += count;
        }

        @Override
        public Lockstep.Cost endRound() {
            Lockstep.Cost each = costInRound.apply(round++);
            Lockstep.Cost total = new Lockstep.Cost(writes * each.cpuMicros(), writes * each.allocatedBytes());
            writes = 0;
            return total;
        }
    }

    /** Against a cost of 100. The warm-up is expensive, and the first measured round has a spike of CPU time. */
    private static Lockstep.Rounds measure(int cpu, int spike, int bytes) throws Exception {
        Lockstep lockstep = new Lockstep(
                new FakeSide(round -> new Lockstep.Cost(round == 1 ? cpu + spike : cpu, round == 0 ? 9999 : bytes)),
                new FakeSide(round -> new Lockstep.Cost(100, 100)),
                Load.named("1x64"),
                progress -> {});
        lockstep.warmUp(1);
        return lockstep.measure(100, 5);
    }

    @ParameterizedTest
    @CsvSource({
        "100, 0, 100, 20, PASS",
        "110, 0, 100, 20, COSTLIER",
        "100, 0, 110, 20, COSTLIER",
        "100, 80, 100, 80, PASS",
        "100, 300, 100, 100, UNDECIDED",
        "100, 300, 110, 20, COSTLIER"
    })
    void roundsDoubleUntilThereIsAVerdict(int cpu, int spike, int bytes, int rounds, Verdict verdict) throws Exception {
        Lockstep.Rounds measured = measure(cpu, spike, bytes);

        assertThat(measured.ours()).hasSize(rounds);
        assertThat(measured.verdict(5)).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"100, 0, PASS, 0", "110, 0, COSTLIER, 3", "100, 300, UNDECIDED, 4"})
    void theWorstLoadGivesTheExitCode(int cpu, int spike, String verdict, int exitCode) throws Exception {
        StringWriter text = new StringWriter();
        Map<Load, Lockstep.Rounds> results =
                Map.of(Load.named("1x1"), measure(90, 0, 100), Load.named("1x64"), measure(cpu, spike, 100));

        assertThat(new CostReport(new PrintWriter(text), 5).print(results).exitCode)
                .isEqualTo(exitCode);

        assertThat(text.toString().replaceAll(" +", " "))
                .contains("1x1 20 CPU us 90 100 0.900 +- 0.000 PASS", "\n" + verdict + ": ");
    }
}
