package dev.quorate.simulator.steady;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** The table of some cases in some settings. Its rows may be measured in any order, and on several threads. */
public final class Steady {
    /**
     * A case that has been measured.
     *
     * @param reference the run with which it is compared
     * @param goal in words
     */
    public record Row(
            String name,
            Setting setting,
            int linkMillis,
            Measurement run,
            Measurement reference,
            String goal,
            boolean isMet) {}

    private record Planned(Case its, Setting setting) {}

    private record Run(Case.Trial trial, Setting setting) {}

    private final List<Planned> planned = new ArrayList<>();
    private final Map<Run, CompletableFuture<Measurement>> runs = new ConcurrentHashMap<>();

    /** Plans the cases in whose names the pattern is found. */
    public Steady(Pattern names, List<Setting> settings) {
        for (Case one : Cases.ALL) {
            settings.stream()
                    .filter(setting -> names.matcher(one.name()).find() && one.appliesTo(setting.protocol()))
                    .forEach(setting -> planned.add(new Planned(one, setting)));
        }
    }

    /** The names of all cases. */
    public static List<String> names() {
        return Cases.ALL.stream().map(Case::name).toList();
    }

    /** How many rows the table has. */
    public int size() {
        return planned.size();
    }

    /**
     * Measures the row with this index.
     *
     * @throws IllegalStateException if a replica or a client breaks
     */
    public Row measure(int index) {
        Case its = planned.get(index).its();
        Setting setting = planned.get(index).setting();
        try {
            Measurement run = once(new Run(its.trial(), setting));
            Measurement reference = once(new Run(its.reference(), setting));
            Goal goal = its.goal();
            return new Row(
                    its.name(),
                    setting,
                    its.trial().workload().linkMillis(),
                    run,
                    reference,
                    goal.words(),
                    goal.isMet(run, reference));
        } catch (CompletionException e) {
            throw new IllegalStateException(
                    its.name() + " failed in " + setting.protocol().configName() + " with f = " + setting.f() + ": "
                            + e.getCause(),
                    e);
        }
    }

    private Measurement once(Run run) {
        CompletableFuture<Run> turn = new CompletableFuture<>();
        CompletableFuture<Measurement> first = runs.computeIfAbsent(
                run, key -> turn.thenApply(own -> own.trial().measure(own.setting())));
        turn.complete(run); // Measures outside the map's lock, and only if this thread came first.
        return first.join();
    }
}
