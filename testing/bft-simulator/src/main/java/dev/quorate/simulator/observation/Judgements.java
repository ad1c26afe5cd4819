package dev.quorate.simulator.observation;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.BinaryOperator;

/** Counts the runs in which each invariant was judged, and those in which an {@link Exemption} waived a part of it. Not thread-safe. */
public final class Judgements {
    private final Map<Invariant, Long> judged = new EnumMap<>(Invariant.class);
    private final Map<Invariant, Long> waived = new EnumMap<>(Invariant.class);
    private final Map<Exemption, Long> exemptions = new EnumMap<>(Exemption.class);

    /** Records that this run has put these invariants to the test. */
    public void judged(Invariant... invariants) {
        for (Invariant invariant : invariants) {
            judged.put(invariant, 1L);
        }
    }

    /** Records that an exemption applies to this run. */
    public void exempt(Exemption exemption) {
        exemptions.put(exemption, 1L);
        exemption.waived().forEach(invariant -> waived.put(invariant, 1L));
    }

    /** Adds the counts of other runs. */
    public void add(Judgements others) {
        merge(others, Long::sum);
    }

    /** Adds another part of the same run, such as a restored cluster. */
    public void include(Judgements part) {
        merge(part, Long::max);
    }

    private void merge(Judgements other, BinaryOperator<Long> combine) {
        other.judged.forEach((invariant, runs) -> judged.merge(invariant, runs, combine));
        other.waived.forEach((invariant, runs) -> waived.merge(invariant, runs, combine));
        other.exemptions.forEach((exemption, runs) -> exemptions.merge(exemption, runs, combine));
    }

    public long runsJudged(Invariant invariant) {
        return judged.getOrDefault(invariant, 0L);
    }

    public long runsWaived(Invariant invariant) {
        return waived.getOrDefault(invariant, 0L);
    }

    public long runsWith(Exemption exemption) {
        return exemptions.getOrDefault(exemption, 0L);
    }
}
