package dev.quorate.simulator.stall;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.CoreFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Looks for a strategy that stalls one cluster. For each behaviour of the correct replicas, it keeps the strategy that has delayed the work
 * most, and mutates those (MAP-Elites; Mouret and Clune 2015). A single best strategy would get stuck at using up one tenure.
 */
public final class StallSearch {
    private static final int SHOWN_EVENTS = 20;

    /** In tenures. Rules that gain nothing would pile up, and spoil the mutations that do. */
    private static final double COST_OF_RULE = 0.03;

    private final Setup setup;
    private final CoreFactory cores;

    /**
     * What a search has found.
     *
     * @param tenures the longest wait that any strategy has caused
     * @param finding the report of a stall, or of a replica that has failed
     */
    public record Result(String setup, int attempts, double tenures, Optional<String> finding) {}

    private record Elite(Strategy strategy, double score) {}

    /** The seed determines the liars, the links, the work, and all strategies. */
    public StallSearch(Protocol protocol, int f, long seed, CoreFactory cores) {
        if (f < 1) {
            throw new IllegalArgumentException("f must be at least 1, not " + f);
        }
        this.setup = Setup.draw(protocol, f, new Seed(seed));
        this.cores = cores;
    }

    /** Tries so many strategies, or fewer if one causes a stall. */
    public Result run(int attempts) {
        Randomness random = setup.seed().stream("stall: strategies");
        Map<Map<String, Integer>, Elite> elites = new LinkedHashMap<>();
        double longest = 0;
        for (int attempt = 1; attempt <= attempts; attempt++) {
            Strategy strategy = next(List.copyOf(elites.values()), random);
            Attempt.Outcome outcome = play(strategy);
            if (outcome.failure().isPresent()) {
                return new Result(setup.toString(), attempt, outcome.tenures(), Optional.of(report(strategy, outcome)));
            }
            double score = outcome.tenures() - COST_OF_RULE * strategy.rules().size();
            elites.merge(outcome.behaviour(), new Elite(strategy, score), StallSearch::better);
            longest = Math.max(longest, outcome.tenures());
        }
        return new Result(setup.toString(), attempts, longest, Optional.empty());
    }

    private static Strategy next(List<Elite> elites, Randomness random) {
        if (elites.isEmpty() || random.chance(0.25)) {
            return Strategy.draw(random);
        }
        return better(random.pick(elites), better(random.pick(elites), random.pick(elites)))
                .strategy()
                .mutate(random);
    }

    private static Elite better(Elite one, Elite other) {
        return one.score() > other.score() ? one : other;
    }

    private Attempt.Outcome play(Strategy strategy) {
        return new Attempt(setup, cores).play(strategy);
    }

    /** Describes a failure, without the rules that it does not need. */
    private String report(Strategy found, Attempt.Outcome first) {
        Strategy strategy = found;
        Attempt.Outcome outcome = first;
        for (Rule rule : found.rules()) {
            Attempt.Outcome without = play(strategy.without(rule));
            if (without.failure().isPresent()) {
                strategy = strategy.without(rule);
                outcome = without;
            }
        }
        List<String> lines = new ArrayList<>(List.of(outcome.failure().orElseThrow()));
        lines.add(
                strategy.rules().isEmpty()
                        ? "the Byzantine replicas are silent"
                        : "the Byzantine replicas send, with " + strategy.paceMillis() + " ms between proposals:");
        strategy.rules().forEach(rule -> lines.add("  " + rule));
        lines.add("the last events:");
        outcome.history().stream()
                .skip(Math.max(0, outcome.history().size() - SHOWN_EVENTS))
                .forEach(event ->
                        lines.add(String.format(Locale.ROOT, "%10.3f s  %s", event.atNanos() / 1e9, event.words())));
        return String.join("\n", lines);
    }
}
