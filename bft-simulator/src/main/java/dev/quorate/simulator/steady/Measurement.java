package dev.quorate.simulator.steady;

import java.util.List;
import java.util.stream.IntStream;

/**
 * How correct clients were served in one run.
 *
 * @param calls how many each of them completed
 * @param failed how many calls of all of them ended without a result
 * @param viewChanges how many views a correct replica entered, in all epochs
 */
public record Measurement(int seconds, List<Long> calls, long failed, long longestWaitMillis, int viewChanges) {
    public Measurement {
        calls = List.copyOf(calls);
    }

    /** Of all correct clients together. */
    public double callsPerSecond() {
        return calls.stream().mapToLong(Long::longValue).sum() / (double) seconds;
    }

    /** How much of the reference's work was done. */
    public double percentOf(Measurement reference) {
        return percent(callsPerSecond(), reference.callsPerSecond());
    }

    /** How much of its work in the reference was done by the client that kept least. If the runs had different clients, for all together. */
    public double leastPercentOf(Measurement reference) {
        if (calls.size() != reference.calls.size()) {
            return percentOf(reference);
        }
        return IntStream.range(0, calls.size())
                .mapToDouble(client -> percent(
                        calls.get(client) / (double) seconds, reference.calls.get(client) / (double) reference.seconds))
                .min()
                .orElseThrow();
    }

    /** Zero if the reference did nothing: such a run must not meet a goal. */
    private static double percent(double rate, double referenceRate) {
        return referenceRate == 0 ? 0 : 100 * rate / referenceRate;
    }
}
