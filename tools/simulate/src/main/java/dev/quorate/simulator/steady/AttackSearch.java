package dev.quorate.simulator.steady;

import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Looks for the combination of attack and scene that leaves correct clients least. It climbs from a few random combinations by adding or
 * removing one part, or by changing the scene. Combinations that miss their goal rank before all others.
 */
public final class AttackSearch {
    private static final int STARTING_PARTS = 3;
    /** One attempt in so many starts afresh. */
    private static final int RESTARTS = 4;

    private static final Comparator<Row> WORST_FIRST =
            Comparator.comparing(Row::isMet).thenComparingDouble(row -> row.get(Figure.KEPT));

    private record Candidate(Attack attack, Scene scene) {}

    private final Setting setting;
    private final Randomness random;
    private final List<Part> parts;
    private final Table table = new Table();
    private final Set<Candidate> tried = new LinkedHashSet<>();

    public AttackSearch(Setting setting) {
        this.setting = setting;
        this.random = new Seed(setting.seed()).stream("attacks in " + setting.protocol(), setting.f());
        this.parts = Stream.of(Part.values())
                .filter(part -> Attack.of(part).fits(setting))
                .toList();
    }

    /** Returns the worst row in which every part has acted. */
    public Optional<Row> run(int attempts, Consumer<Row> onAttempt) {
        Candidate worst = null;
        Row worstRow = null;
        for (int attempt = 0; attempt < attempts; attempt++) {
            Candidate next = worst == null || attempt % RESTARTS == 0 ? draw() : mutate(worst);
            while (next.attack().equals(Attack.NONE) || !tried.add(next)) {
                next = mutate(next);
            }
            Row row = table.measure(Crossing.caseOf(next.attack(), next.scene()), setting);
            onAttempt.accept(row);
            if (row.get(Figure.ACTS) > 0 && (worstRow == null || WORST_FIRST.compare(row, worstRow) < 0)) {
                worst = next;
                worstRow = row;
            }
        }
        return Optional.ofNullable(worstRow);
    }

    private Candidate draw() {
        List<Part> chosen = random.shuffled(parts).subList(0, random.between(1, STARTING_PARTS));
        return new Candidate(new Attack(new TreeSet<>(chosen)), drawScene());
    }

    private Candidate mutate(Candidate from) {
        if (random.chance(0.3)) {
            return new Candidate(from.attack(), drawScene());
        }
        Set<Part> next = new TreeSet<>(from.attack().parts());
        Part toggled = random.pick(parts);
        if (!next.remove(toggled)) {
            next.add(toggled);
        }
        return new Candidate(new Attack(next), from.scene());
    }

    private Scene drawScene() {
        return random.pick(List.of(Scene.values()));
    }
}
