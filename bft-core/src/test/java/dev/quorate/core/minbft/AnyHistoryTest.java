package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.smr.Event;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Correct replicas that crash, lag behind and lose messages agree, and go on once that is over. */
final class AnyHistoryTest extends History {
    private static final List<Class<? extends Event>> SLOW =
            List.of(Event.SnapshotTaken.class, Event.Certified.class, Event.Executed.class, Event.StateInstalled.class);

    private Random random;

    @Property(tries = 25, seed = "1")
    void n1TheClusterSurvivesWhateverHappens(@ForAll long seed) {
        random = new Random(seed);
        begin(3 + random.nextInt(3));
        cluster.shuffle(random);
        for (int i = 0; i < 40; i++) {
            something(machine(random.nextInt(cluster.first.n())));
        }
        cluster.lose((from, to, type) -> false);
        for (Machine machine : cluster.machines()) {
            cluster.heal(machine.id.value());
            machine.release();
        }
        cluster.tick(100);
        cluster.repeat();
        cluster.tick(50);
        cluster.repeat();
        cluster.tick(10);
        cluster.execute(1);
        cluster.tick(10);
        assertThat(cluster.machines())
                .extracting(machine -> machine.executed.size())
                .containsOnly(cluster.requests());
    }

    private void something(Machine machine) {
        switch (random.nextInt(10)) {
            case 0 -> cluster.cutOff(machine.id.value());
            case 1 -> cluster.heal(machine.id.value());
            case 2 -> machine.restart();
            case 3 -> machine.hold(SLOW.get(random.nextInt(SLOW.size())));
            case 4 -> machine.release();
            case 5 -> cluster.tick(random.nextInt(20));
            case 6 -> {
                int percent = random.nextInt(3) * 15;
                cluster.lose((from, to, type) -> random.nextInt(100) < percent);
            }
            case 7 -> {
                if (cluster.machines().stream().allMatch(Machine::remembers)) {
                    machine.forget();
                }
            }
            default -> cluster.execute(random.nextInt(12));
        }
    }
}
