package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.objects.PlainFieldsTest.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Plain fields that another version of the class has stored. */
@SuppressWarnings("SameNameButDifferent")
class PlainVersionsTest {
    /** Stands for a release that accepted any key. */
    private static final class Lenient implements Task {
        record Key(String group, String name) implements Comparable<Key> {
            @Override
            public int compareTo(Key other) {
                return (group + name).compareTo(other.group + other.name);
            }
        }

        private final Set<Key> keys = new TreeSet<>(List.of(new Key("a", null), new Key("b", "b")));
        private final List<SortedSet<Key>> nested = new ArrayList<>(List.of(new TreeSet<>(keys)));

        @Override
        public String run(String text) {
            return keys + " " + nested;
        }
    }

    private static final class Strict implements Task {
        record Key(String group, String name) implements Comparable<Key> {
            @Override
            public int compareTo(Key other) {
                return Comparator.comparing(Key::group).thenComparing(Key::name).compare(this, other);
            }
        }

        private final Set<Key> keys = new TreeSet<>();
        private final List<SortedSet<Key>> nested = new ArrayList<>();

        @Override
        public String run(String group) {
            if (group.equals("purge")) {
                keys.removeIf(key -> key.name() == null);
            } else {
                keys.add(new Key(group, group.equals("null") ? null : group));
            }
            return keys.size() + " " + nested.get(0).size();
        }
    }

    private static Task restored(Supplier<? extends Task> earlier, Supplier<? extends Task> later) {
        byte[] state = TwoReplicas.state(ObjectService.of(Task.class, earlier));
        Supplier<ObjectService> services = () -> {
            ObjectService service = ObjectService.of(Task.class, later);
            TwoReplicas.restore(service, state);
            return service;
        };
        return new TwoReplicas(services).proxy(Task.class);
    }

    @Test
    void aStoredKeyThatCannotBeComparedIsKeptButNoNewOneIsAccepted() {
        Task task = restored(Lenient::new, Strict::new);
        assertThat(task.run("c")).isEqualTo("3 2");
        assertThatThrownBy(() -> task.run("null")).hasMessageContaining("Strict.keys: a key cannot be compared");
        assertThatThrownBy(() -> task.run("a")).hasMessageContaining("SERVICE_FAILED");
        assertThat(task.run("purge")).isEqualTo("2 2");
        assertThat(task.run("a")).isEqualTo("3 2");
    }

    private record Names(SortedSet<String> names) implements Task {
        Names(Comparator<String> order) {
            this(new TreeSet<>(order));
            names.addAll(List.of("a", "b", "c"));
        }

        @Override
        public String run(String name) {
            return names.add(name) + " " + names;
        }
    }

    @Test
    void aVersionWithAnotherOrderSortsWhatIsStored() {
        Task task = restored(() -> new Names(Comparator.naturalOrder()), () -> new Names(Comparator.reverseOrder()));
        assertThat(task.run("a")).isEqualTo("false [c, b, a]");
    }

    private static final class Untagged implements Task {
        record Item(String name) {}

        private final List<Item> items = new ArrayList<>(List.of(new Item("one"), new Item("two")));

        @Override
        public String run(String text) {
            return items.toString();
        }
    }

    static final class Tagged implements Task {
        record Item(String name, List<String> tags) {
            Item(String name) {
                this(name, List.of());
            }
        }

        private final List<Item> items = new ArrayList<>();

        @Override
        public String run(String tag) {
            items.get(0).tags().add(tag);
            return items.toString();
        }
    }

    @Test
    void theDefaultOfANewComponentIsAsALaterRestoreGivesIt() {
        assertThat(restored(Untagged::new, Tagged::new).run("a"))
                .isEqualTo("[Item[name=one, tags=[a]], Item[name=two, tags=[]]]");
    }
}
