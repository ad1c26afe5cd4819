package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.map.Writes;
import dev.quorate.objects.evolution.SinceVersion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a call has changed in plain fields is judged by values, so that a restored replica judges it like a running one. */
class FieldWritesTest {
    interface Editor {
        void write();

        @ReadOnly
        int read();
    }

    static final class Fields implements Editor {
        private final transient Consumer<Fields> edit;
        private final List<String> list = new ArrayList<>(List.of("a", "b", "c"));
        private final Map<String, List<Long>> map = new TreeMap<>(Map.of("k", new ArrayList<>(List.of(1L))));
        private final List<Long> balances = new ArrayList<>(Collections.nCopies(4, 0L));
        private String name = "ann";
        private long count = 1000;
        private transient int cache;

        @SinceVersion(1)
        private long later;

        Fields(Consumer<Fields> edit) {
            this.edit = edit;
        }

        @Override
        public void write() {
            edit.accept(this);
        }

        @Override
        public int read() {
            edit.accept(this);
            return list.size();
        }
    }

    private static final List<Consumer<Fields>> CHANGES = List.of(
            fields -> fields.count++,
            fields -> fields.count += 2,
            fields -> fields.name = "bob",
            fields -> fields.name = null,
            fields -> fields.list.add("d"),
            fields -> fields.list.add(0, "d"),
            fields -> fields.list.add("c"),
            fields -> fields.list.remove(1),
            fields -> fields.list.clear(),
            fields -> Collections.reverse(fields.list),
            fields -> fields.map.get("k").add(2L),
            fields -> fields.map.put(
                    "l", fields.map.remove(fields.map.keySet().iterator().next())));

    private static final List<Consumer<Fields>> NO_CHANGES = List.of(
            fields -> fields.cache++,
            fields -> fields.later++,
            fields -> fields.name = "ann",
            fields -> fields.list.set(1, String.valueOf('b')),
            fields -> fields.map.put("k", new ArrayList<>(List.of(1L))));

    private static Supplier<ObjectService> service(Consumer<Fields> edit) {
        return () -> ObjectService.of(Editor.class, () -> new Fields(edit)).serviceVersions(0, 1);
    }

    private static Writes writesOf(Consumer<Fields> edit) {
        ObjectService service = service(edit).get();
        ObjectClient.of(Editor.class, LocalClient.of(new AtVersion(0, service))).write();
        return service.serviceMap().takeWrites();
    }

    @Test
    void differentChangesHaveDifferentDigests() {
        assertThat(CHANGES.stream().map(FieldWritesTest::writesOf))
                .doesNotHaveDuplicates()
                .doesNotContain(Writes.NONE);
        assertThat(NO_CHANGES.stream().map(FieldWritesTest::writesOf)).containsOnly(Writes.NONE);
    }

    @Test
    void thePlaceOfAChangeAmongEqualElementsCounts() {
        assertThat(writesOf(fields -> fields.balances.set(1, 100L)))
                .isNotEqualTo(writesOf(fields -> fields.balances.set(2, 100L)));
    }

    @Test
    void aReadThatMovesAnElementAmongEqualOnesIsRefused() {
        Editor editor = ObjectClient.of(
                Editor.class,
                LocalClient.of(service(fields -> {
                            if (fields.balances.contains(100L)) {
                                Collections.swap(fields.balances, 1, 2);
                            } else {
                                fields.balances.set(1, 100L);
                            }
                        })
                        .get()));
        editor.write();

        assertThatThrownBy(editor::read).hasMessageContaining("changes the field balances");
    }

    /** Replicas compare them with those that earlier releases have stored. */
    @Test
    void theDigestsNeverChange() {
        Writes all = CHANGES.stream().map(FieldWritesTest::writesOf).reduce(Writes.NONE, Writes::followedBy);
        assertThat(all.digest().toHex()).isEqualTo("ce2acba407ec7e4cc2060670eaff9171beee310487726afc6f141e27eaaa2e25");
    }

    @Test
    void aRestoredReplicaRecordsTheSameWrites() {
        Stream.concat(CHANGES.stream(), NO_CHANGES.stream()).forEach(edit -> {
            Editor editor = new TwoReplicas(service(edit)).proxy(Editor.class);
            editor.write();
            editor.write();
        });
    }

    @Test
    void aReadThatChangesAFieldIsRefusedWhetherItIsFastOrOrdered() {
        for (Consumer<Fields> change : CHANGES) {
            TwoReplicas cluster = new TwoReplicas(service(change));
            Editor fast = cluster.proxy(Editor.class);
            Editor ordered = ObjectClient.of(Editor.class, new SimulatedCalls.Direct(cluster::invoke));

            for (Editor editor : List.of(fast, ordered, fast)) {
                assertThatThrownBy(editor::read)
                        .hasMessageContaining("Editor.read is @ReadOnly, but changes the field");
            }
            fast.write();
        }
    }

    @Test
    void aReadMayReplaceValuesByEqualOnes() {
        for (Consumer<Fields> edit : NO_CHANGES) {
            TwoReplicas cluster = new TwoReplicas(service(edit));
            Editor ordered = ObjectClient.of(Editor.class, new SimulatedCalls.Direct(cluster::invoke));

            assertThat(List.of(
                            ordered.read(),
                            ordered.read(),
                            cluster.proxy(Editor.class).read()))
                    .containsOnly(3);
        }
    }
}
