package dev.quorate.simulator.stall;

import dev.quorate.simulator.kernel.Randomness;
import java.util.ArrayList;
import java.util.List;

/**
 * All that the liars do. Without rules, they stay connected and silent.
 *
 * @param paceMillis the time between two markers or null batches of a faulty primary
 */
record Strategy(List<Rule> rules, int paceMillis) {
    private static final List<Integer> PACES_MILLIS = List.of(100, 300, 700);

    static Strategy draw(Randomness random) {
        List<Rule> rules = random.some(List.of(Rule.Move.values()), random.chance(0.5) ? 0.3 : 0.55).stream()
                .map(move -> Rule.draw(move, random))
                .toList();
        return new Strategy(rules, random.pick(PACES_MILLIS));
    }

    /** Adds, changes or removes one rule or a few. */
    Strategy mutate(Randomness random) {
        List<Rule> changed = new ArrayList<>(rules);
        do {
            if (changed.isEmpty() || random.chance(0.45)) {
                changed.add(Rule.draw(random.pick(List.of(Rule.Move.values())), random));
            } else if (random.chance(0.5)) {
                int index = random.below(changed.size());
                changed.set(index, changed.get(index).mutate(random));
            } else {
                changed.remove(random.below(changed.size()));
            }
        } while (random.chance(0.6));
        return new Strategy(changed, random.chance(0.1) ? random.pick(PACES_MILLIS) : paceMillis);
    }

    Strategy without(Rule rule) {
        return new Strategy(rules.stream().filter(other -> !other.equals(rule)).toList(), paceMillis);
    }
}
