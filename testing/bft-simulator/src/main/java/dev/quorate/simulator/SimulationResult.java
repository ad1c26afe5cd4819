package dev.quorate.simulator;

import dev.quorate.crypto.Digest;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.observation.Violation;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The outcome of one run.
 *
 * @param reduction the parts of the run that were omitted
 * @param violation the violated invariant, if any
 * @param undecided what the checkers could not decide within their budget, in words
 * @param coverage the counts of notable events
 * @param virtualSeconds the duration in virtual time
 * @param events the number of events
 * @param digest a digest of all events, which is the same for a seed on every machine
 * @param lastEvents descriptions of the last events before a violation, oldest first; empty if the service alone is to blame
 * @param replay the command or call that reproduces the run
 */
public record SimulationResult(
        Seed seed,
        RunPlan plan,
        Reduction reduction,
        Optional<Violation> violation,
        List<String> undecided,
        Coverage coverage,
        double virtualSeconds,
        long events,
        Digest digest,
        List<String> lastEvents,
        String replay) {
    public SimulationResult {
        undecided = List.copyOf(undecided);
        lastEvents = List.copyOf(lastEvents);
    }

    /** Returns a copy with a violation that was found after the run. */
    SimulationResult with(Violation found) {
        return new SimulationResult(
                seed,
                plan,
                reduction,
                Optional.of(found),
                undecided,
                coverage,
                virtualSeconds,
                events,
                digest,
                lastEvents,
                replay);
    }

    /** Returns whether every invariant held. */
    public boolean holds() {
        return violation.isEmpty();
    }

    /** Throws an {@link AssertionError} that explains the violation, if there was one. For tests. */
    public SimulationResult requireHolds() {
        if (violation.isPresent()) {
            throw new AssertionError(report(40));
        }
        return this;
    }

    /**
     * Returns a readable report: any violation, the plan, the last {@code events} events, and how to reproduce the run. If the service
     * alone is to blame, the plan and the events would only distract, and are left out.
     */
    public String report(int events) {
        StringBuilder text = new StringBuilder();
        violation.ifPresent(v -> text.append(v.explanation()).append("\n  "));
        text.append("seed ").append(seed).append(": ");
        text.append(violation.map(v -> v.invariant() + " is violated").orElse("every invariant holds"));
        text.append('\n');
        if (!lastEvents.isEmpty() || holds()) {
            text.append("  the run:\n");
            plan.words().forEach(line -> text.append("    ").append(line).append('\n'));
            text.append(String.format(
                    Locale.ROOT, "  the last of %d events in %.3f virtual seconds:%n", this.events, virtualSeconds));
        }
        lastEvents
                .subList(Math.max(0, lastEvents.size() - events), lastEvents.size())
                .forEach(line -> text.append("    ").append(line).append('\n'));
        return text.append("  to repeat it: ").append(replay).append('\n').toString();
    }
}
