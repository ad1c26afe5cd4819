package dev.quorate.simulator.fault;

import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.kernel.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** With this probability a faulty replica has one of these kinds of behaviour. */
record Choice(double probability, List<ByzantineKind> kinds) {
    Choice(double probability, ByzantineKind... kinds) {
        this(probability, List.of(kinds));
    }

    /** Makes each of the choices, and starts over until a {@code needed} kind is among those drawn. */
    static List<ByzantineKind> draw(List<Choice> choices, Randomness random, Predicate<ByzantineKind> needed) {
        List<ByzantineKind> kinds = new ArrayList<>();
        for (Choice choice : choices) {
            if (random.chance(choice.probability())) {
                kinds.add(random.pick(choice.kinds()));
            }
        }
        return kinds.stream().anyMatch(needed) ? kinds : draw(choices, random, needed);
    }
}
