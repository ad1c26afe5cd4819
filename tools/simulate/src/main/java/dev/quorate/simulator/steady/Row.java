package dev.quorate.simulator.steady;

import java.util.List;
import java.util.stream.Collectors;

/** A case that has been measured in one setting. */
public final class Row {
    private final String name;
    private final Setting setting;
    private final Measurement run;
    private final List<Goal> goals;

    Row(String name, Setting setting, Measurement run, List<Goal> goals) {
        this.name = name;
        this.setting = setting;
        this.run = run;
        this.goals = List.copyOf(goals);
    }

    public String name() {
        return name;
    }

    public Setting setting() {
        return setting;
    }

    public String load() {
        return run.load();
    }

    public String cell(Figure figure) {
        return figure.format(run.get(figure));
    }

    /** The goals in words, with those marked that were missed. */
    public String goals() {
        return goals.stream()
                .map(goal -> goal.words() + (goal.isMet().test(run) ? "" : ": **missed**"))
                .collect(Collectors.joining(", "));
    }

    public boolean isMet() {
        return goals.stream().allMatch(goal -> goal.isMet().test(run));
    }

    double get(Figure figure) {
        return run.get(figure);
    }
}
