package dev.quorate.simulator.steady;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Some cases in some settings. Its rows may be measured in any order, and on several threads.
 *
 * <p>The whole {@link Crossing} would take hours. So a pattern selects its {@code ATTACK@SCENE} cases only if it contains {@code @}, and
 * without a pattern, each long case runs in just one setting, which depends on the seed.
 */
public final class Table {
    private record Planned(Case its, Setting setting) {}

    private record Run(Trial trial, Setting setting) {}

    private final List<Planned> planned = new ArrayList<>();
    private final Map<Run, CompletableFuture<Measurement>> runs = new ConcurrentHashMap<>();

    Table() {}

    /** The rows on fast links. */
    public static Table steady(Pattern names, List<Setting> settings) {
        return of(Cases.ALL, List.of(Cases.AFTER_TRIALS), Scene::hasFastLinks, names, settings);
    }

    /** The rows on links of limited bandwidth. */
    public static Table sites(Pattern names, List<Setting> settings) {
        return of(SiteCases.standard(), List.of(), scene -> !scene.hasFastLinks(), names, settings);
    }

    /** The rate of a user's deployment, and its failover under the same load. */
    public static Table of(Deployment deployment, int seconds, Pattern names, List<Setting> settings) {
        Table table = new Table();
        table.plan(SiteCases.of(deployment, seconds), names, settings);
        return table;
    }

    private static Table of(
            List<Case> scripted, List<Case> sampled, Predicate<Scene> scenes, Pattern names, List<Setting> settings) {
        Table table = new Table();
        table.plan(scripted, names, settings);
        List<Case> longCases =
                Stream.concat(sampled.stream(), Crossing.named(scenes).stream()).toList();
        Optional<Case> exact = Crossing.parse(names.pattern());
        if (exact.isPresent()) {
            table.plan(exact.get(), settings);
        } else if (names.pattern().contains("@")) {
            table.plan(Crossing.all(scenes), names, settings);
        } else if (names.pattern().isEmpty()) {
            longCases.forEach(one -> table.sample(one, settings));
        } else {
            table.plan(longCases, names, settings);
        }
        return table;
    }

    private void plan(List<Case> cases, Pattern names, List<Setting> settings) {
        cases.stream().filter(one -> names.matcher(one.name()).find()).forEach(one -> plan(one, settings));
    }

    private void plan(Case one, List<Setting> settings) {
        settings.stream().filter(one.appliesTo()).forEach(setting -> planned.add(new Planned(one, setting)));
    }

    private void sample(Case one, List<Setting> settings) {
        List<Setting> fitting = settings.stream().filter(one.appliesTo()).toList();
        if (!fitting.isEmpty()) {
            int turn = Math.floorMod(fitting.get(0).seed() + planned.size(), fitting.size());
            planned.add(new Planned(one, fitting.get(turn)));
        }
    }

    /** The names of its cases. */
    public List<String> names() {
        return planned.stream().map(row -> row.its().name()).distinct().toList();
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
        return measure(planned.get(index).its(), planned.get(index).setting());
    }

    Row measure(Case its, Setting setting) {
        try {
            Measurement run = once(new Run(its.trial(), setting));
            Measurement control = once(new Run(its.control(), setting));
            return new Row(
                    its.name(), setting, run.against(control), its.goals().of(setting, control));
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
