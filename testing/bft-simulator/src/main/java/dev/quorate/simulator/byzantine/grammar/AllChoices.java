package dev.quorate.simulator.byzantine.grammar;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Goes through all decisions like an odometer, with at most one departure in each message. */
public final class AllChoices implements Choices {
    /**
     * What one sequence of decisions has led to.
     *
     * @param departure empty if it is plain
     */
    public record Made<T>(T value, String departure) {}

    private final boolean mayDepart;
    private final List<Integer> digits = new ArrayList<>();
    private final List<Integer> bounds = new ArrayList<>();
    private int next;
    private String departure = "";

    private AllChoices(boolean mayDepart) {
        this.mayDepart = mayDepart;
    }

    /** All that {@code maker} makes without a departure, the most honest first. */
    public static <T> List<Made<T>> plain(Function<Choices, Optional<T>> maker) {
        return new AllChoices(false).all(maker);
    }

    /** All that {@code maker} makes with exactly one departure. */
    public static <T> List<Made<T>> odd(Function<Choices, Optional<T>> maker) {
        return new AllChoices(true)
                .all(maker).stream().filter(made -> !made.departure().isEmpty()).toList();
    }

    private <T> List<Made<T>> all(Function<Choices, Optional<T>> maker) {
        List<Made<T>> all = new ArrayList<>();
        do {
            next = 0;
            departure = "";
            maker.apply(this).ifPresent(value -> all.add(new Made<>(value, departure)));
        } while (advance());
        return all;
    }

    private boolean advance() {
        for (int last = digits.size() - 1; last >= 0; last--) {
            if (digits.get(last) + 1 < bounds.get(last)) {
                digits.set(last, digits.get(last) + 1);
                return true;
            }
            digits.removeLast();
            bounds.removeLast();
        }
        return false;
    }

    @Override
    public int below(int bound) {
        if (next == digits.size()) {
            digits.add(0);
            bounds.add(bound);
        }
        return digits.get(next++);
    }

    @Override
    public boolean departs(String how) {
        boolean departs = mayDepart && departure.isEmpty() && below(2) == 1;
        if (departs) {
            departure = how;
        }
        return departs;
    }
}
