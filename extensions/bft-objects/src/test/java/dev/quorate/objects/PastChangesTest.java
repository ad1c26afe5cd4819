package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.tools.Access;
import dev.quorate.objects.tools.SharedMap;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A watcher sees a change only if it was allowed to when the change was made. */
class PastChangesTest {
    private static final Span<String> NOTE = Span.key("note");
    private static final List<String> GAP = List.of("gap");

    public interface Notes {
        Entries<String, String> ALL = Entries.ofMap(Notes.class, "notes", String.class, String.class);

        void write(String text);

        void assign(int client);

        default void eraseAndAssign(int client) {}
    }

    static final class ByCollection implements Notes {
        private final StoredValue<Integer> reader = new StoredValue<>();
        private final StoredMap<String, String> notes =
                new StoredMap<>((client, span) -> reader.get().equals(Optional.of(client.value())));

        @Override
        public void write(String text) {
            notes.put("note", text);
        }

        @Override
        public void assign(int client) {
            reader.set(client);
        }

        @Override
        public void eraseAndAssign(int client) {
            notes.remove("note");
            assign(client);
        }
    }

    static final class ByField implements Notes {
        private int reader;
        private final StoredMap<String, String> notes = new StoredMap<>((client, span) -> client.value() == reader);

        @Override
        public void write(String text) {
            notes.put("note", text);
        }

        @Override
        public void assign(int client) {
            reader = client;
        }
    }

    static final class ByCache implements Notes {
        private final StoredValue<Integer> reader = new StoredValue<>();
        private transient Integer cached;
        private final StoredMap<String, String> notes = new StoredMap<>((client, span) -> client.value() == reader());

        private int reader() {
            return cached == null ? reader.get().orElse(0) : cached;
        }

        @Override
        public void write(String text) {
            notes.put("note", text);
        }

        @Override
        public void assign(int client) {
            reader.set(client);
            cached = client;
        }
    }

    /** Each call changes a plain field, which the rule cannot reach. */
    static final class Open implements Notes {
        private int calls;
        private final StoredMap<String, String> notes =
                new StoredMap<>(WatchRule.<String>anyone().onlyFor(List.of(new ClientId(1))::contains));

        @Override
        public void write(String text) {
            notes.put("note", text + ++calls);
        }

        @Override
        public void assign(int client) {}
    }

    static Stream<Supplier<Notes>> rules() {
        return Stream.of(ByCollection::new, ByField::new, ByCache::new);
    }

    private LocalClient client;

    private Notes serve(Supplier<Notes> object) {
        client = LocalClient.of(ObjectService.of(Notes.class, object));
        return ObjectClient.of(Notes.class, client);
    }

    private static List<String> next(Watch<String, String> watch) throws InterruptedException {
        Watch.Changes<String, String> told = watch.next(Duration.ofMinutes(1));
        return told.hasGap()
                ? GAP
                : told.changes().stream()
                        .map(change -> change.value().orElse("erased"))
                        .toList();
    }

    private static Watch<String, String> from(BftClient watcher, long position) {
        return Notes.ALL.watch(watcher, NOTE, new SequenceNumber(position));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void aNewReaderGetsAGapAndThenTheLaterChanges(Supplier<Notes> object) throws Exception {
        Notes notes = serve(object);
        notes.write("secret");
        notes.write("plain");
        notes.assign(1);

        Watch<String, String> watch = from(client.as(1), 0);
        assertThat(next(watch)).isEqualTo(GAP);
        notes.write("later");
        assertThat(next(watch)).containsExactly("later");
    }

    @ParameterizedTest
    @MethodSource("rules")
    void aWatcherMissesOnlyWhatChangedWhileItWasRefused(Supplier<Notes> object) throws Exception {
        Notes notes = serve(object);
        notes.assign(1);
        Watch<String, String> watch = Notes.ALL.watch(client.as(1), NOTE);
        notes.write("first");
        notes.assign(0);
        notes.assign(1);
        notes.write("second");
        assertThat(next(watch)).containsExactly("first", "second");

        notes.assign(0);
        notes.write("secret");
        notes.assign(1);
        assertThat(next(watch)).isEqualTo(GAP);
    }

    @Test
    void theCallThatGrantsAPermissionRevealsNoKeyThatItDeletes() throws Exception {
        Notes notes = serve(ByCollection::new);
        notes.write("secret");
        notes.eraseAndAssign(1);

        assertThat(next(from(client.as(1), 1))).isEqualTo(GAP);
    }

    @Test
    void aRuleWhoseInputsHaveNotChangedOpensThePast() throws Exception {
        for (Supplier<Notes> object : List.<Supplier<Notes>>of(ByCollection::new, ByField::new, Open::new)) {
            Notes notes = serve(object);
            notes.assign(1);
            notes.write("first");
            notes.write("second");

            assertThat(next(from(client.as(1), 0))).hasSize(2);
        }
    }

    /** Stores each operation. The last one is the number of the only client that may watch. */
    private static class ByMap extends MapService {
        static final Bytes KEY = Bytes.fromHex("01");

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            state.put(KEY, operation.bytes());
            return new byte[0];
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            return state().range(KEY, Optional.empty())
                            .iterator()
                            .next()
                            .value()
                            .at(0)
                    == client.value();
        }
    }

    private static final class ByOwnField extends ByMap {
        private final transient List<Byte> operations = new ArrayList<>();

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            operations.add(operation.bytes().at(0));
            return super.execute(operation, state);
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            return operations.get(operations.size() - 1) == client.value();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMapServiceHidesThePastToo(boolean hasFields) {
        LocalClient reader =
                LocalClient.of(hasFields ? new ByOwnField() : new ByMap()).as(1);
        KeyRange range = KeyRange.key(ByMap.KEY);
        reader.invoke(new byte[] {0}).join();
        reader.invoke(new byte[] {1}).join();

        MapChanges gap = reader.watch(range, SequenceNumber.ZERO, Duration.ZERO).join();
        assertThat(gap.hasGap()).isTrue();
        reader.invoke(new byte[] {1, 1}).join();
        reader.invoke(new byte[] {1, 2}).join();
        assertThat(reader.watch(range, gap.position(), Duration.ZERO).join().changes())
                .hasSize(2);
    }

    @Test
    void aToolboxGrantShowsNothingThatWasStoredDuringARestriction() throws Exception {
        client = LocalClient.of(
                Toolbox.service(ToolboxRules.forNewCluster().reserve("", new ClientId(0), new ClientId(1))));
        SharedMap<String> map = Toolbox.of(client, "owner").map("notes", String.class);
        var watch = Toolbox.of(client.as(1), "other").map("notes", String.class).watch("note");
        map.put("note", "plain");
        map.remove("note");
        assertThat(watch.next(Duration.ZERO).changes()).hasSize(2);

        map.ownership().restrict(Access.ownerOnly());
        map.put("note", "secret");
        map.ownership().delete();

        var told = watch.next(Duration.ZERO);
        assertThat(told.changes()).isEmpty();
        assertThat(told.hasGap()).isTrue();
    }

    @Test
    @Tag("long")
    void neitherAReadmissionNorARestartOpensThePast() throws Exception {
        try (TestCluster cluster = TestCluster.of(() -> ObjectService.of(Notes.class, Open::new))
                .clients(2)
                .open()) {
            Notes notes = ObjectClient.of(Notes.class, cluster.client(0));
            notes.write("a");
            assertThat(next(from(cluster.connect(1), 0))).containsExactly("a1");

            ClusterConfig.ClientInfo reader = cluster.config().clients().get(1);
            cluster.change(change -> change.removeClient(reader.id()));
            cluster.change(change -> change.readmitClient(reader.id(), reader.key()));
            Watch<String, String> watch = from(cluster.connect(1), 0);
            assertThat(next(watch)).isEqualTo(GAP);
            long joined = watch.position().value();
            notes.write("b");
            assertThat(next(watch)).containsExactly("b2");

            cluster.awaitCaughtUp();
            cluster.killAll();
            cluster.startAll();
            assertThat(next(from(cluster.connect(1), joined))).isEqualTo(GAP);
        }
    }
}
