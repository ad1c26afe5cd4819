package dev.quorate.objects;

import static dev.quorate.objects.Register.block;
import static dev.quorate.objects.Register.ids;
import static dev.quorate.objects.Register.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.Limit;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Register.Block;
import dev.quorate.objects.evolution.SinceVersion;
import dev.quorate.objects.evolution.UntilVersion;
import dev.quorate.objects.table.IndexState;
import dev.quorate.objects.table.Indexes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Indexes that are added, changed and removed while their map has rows. */
class IndexVersionsTest {
    private static final Duration STEP = Duration.ofMillis(1);

    static final class Added extends Register.Plain {
        @SinceVersion(1)
        private final StoredIndex<String, Long, Block> index = blocks.indexBy(Block::account);

        @Override
        public List<Long> find(String key) {
            return ids(index.equalTo(key));
        }
    }

    static final class AddedUnique extends Register.Plain {
        @SinceVersion(1)
        private final StoredIndex<String, Long, Block> index =
                blocks.uniqueIndexBy(block -> block.serial().orElseThrow());

        @Override
        public List<Long> find(String key) {
            return ids(index.equalTo(key));
        }
    }

    /** Differs from {@link Register.Indexed} only for the rows of one day. */
    static final class Changed extends Register.Plain {
        private final StoredIndex<String, Long, Block> index =
                blocks.indexBy(block -> block.day() == 7 ? "other" : block.account());

        @Override
        public List<Long> find(String key) {
            return ids(index.equalTo(key));
        }
    }

    static final class Ending extends Register.Plain {
        @UntilVersion(1)
        private final StoredIndex<String, Long, Block> index = blocks.indexBy(Block::account);

        @Override
        public List<Long> find(String key) {
            return ids(index.equalTo(key));
        }
    }

    /** Marked to end, with a function that differs for every row. */
    static final class EndingAndChanged extends Register.Plain {
        @UntilVersion(1)
        private final StoredIndex<String, Long, Block> index = blocks.indexBy(block -> block.account() + "!");

        @Override
        public List<Long> find(String key) {
            return ids(index.equalTo(key));
        }
    }

    static final class Partial extends Register.Plain {
        private final StoredIndex<String, Long, Block> index =
                blocks.indexBy(block -> block.day() == 7 ? null : block.account());

        @Override
        public List<Long> find(String key) {
            return ids(index.equalTo(key));
        }
    }

    private ObjectService service;
    private int version;
    private int deployments;
    private LocalClient client;
    private Register register;

    /** Replaces the code, and restores the state so far. */
    private void deploy(Supplier<Register> code) throws IOException {
        ObjectService next = ObjectService.of(Register.class, code).serviceVersions(0, 1);
        if (service != null) {
            ByteArrayOutputStream state = new ByteArrayOutputStream();
            service.snapshot(new SnapshotWriter(state, version));
            next.restore(new SnapshotReader(new ByteArrayInputStream(state.toByteArray()), version));
        }
        service = next;
        client = LocalClient.of(new ForwardingService(next) {
            @Override
            public int newestServiceVersion() {
                return version;
            }
        });
        client.advance(Duration.ofMillis(deployments++ * 1000L));
        register = ObjectClient.of(Register.class, client);
    }

    private void raise() throws Exception {
        service.migrateToVersion(++version);
    }

    private void finishSteps() {
        while (service.timers().hasSteps()) {
            client.advance(STEP);
        }
    }

    private IndexState state() {
        return Indexes.readStates(client).join().getFirst();
    }

    @Test
    void anAddedIndexFillsItselfThroughWritesAndRestarts() throws Exception {
        deploy(Register.Plain::new);
        register.addAll(Collections.nCopies(100, block("a", 0)));
        deploy(Added::new);
        assertThatThrownBy(() -> register.find("a")).hasMessageContaining("does not exist in this service version");
        raise();
        assertThatThrownBy(() -> register.find("a")).hasMessageContaining("Register.index is being filled: 1 %");

        Random random = new Random(1);
        Map<Long, String> model = new TreeMap<>();
        LongStream.range(0, 100).forEach(id -> model.put(id, "a"));
        while (service.timers().hasSteps()) {
            for (long id : random.longs(20, -10, 120).toArray()) {
                if (random.nextBoolean()) {
                    register.remove(id);
                    model.remove(id);
                } else {
                    model.put(id, random.nextBoolean() ? "a" : "b");
                    register.put(id, block(model.get(id), 0));
                }
            }
            deploy(Added::new);
        }

        assertThat(deployments).isGreaterThan(6);
        for (String account : List.of("a", "b")) {
            assertThat(register.find(account))
                    .isEqualTo(model.keySet().stream()
                            .filter(id -> model.get(id).equals(account))
                            .toList());
        }
    }

    @Test
    void noBudgetFailsAStep() throws Exception {
        deploy(Added::new);
        register.addAll(Collections.nCopies(500, block("a", 0)));
        raise();
        client.setLimit(Limit.MAX_CALL_READS, 100);
        finishSteps();

        assertThat(state().progress()).isEqualTo("is complete");
    }

    @Test
    void aDuplicateOrAFailureStopsTheBackfillUntilARowIsMended() throws Exception {
        deploy(AddedUnique::new);
        register.addAll(List.of(numbered("x"), numbered("y"), numbered("x"), block("without a serial", 0)));
        raise();
        finishSteps();

        assertThat(state().progress()).isEqualTo("has stopped after 50 %, at two rows with one key");
        assertThat(state().obstacles()).as("for a client that takes no backups").containsOnly(Bytes.EMPTY);
        assertThatThrownBy(() -> register.find("y")).hasMessageContaining("two rows with one key");

        register.remove(0);
        finishSteps();
        assertThat(state().progress()).contains("a row for which its function fails");

        register.put(3, numbered("z"));
        finishSteps();
        assertThat(register.find("x")).containsExactly(2L);
        assertThat(register.find("z")).containsExactly(3L);
    }

    @Test
    void anIndexWithoutAVersionIsRefusedIfItsMapHasRows() throws Exception {
        deploy(Register.Plain::new);
        register.put(1, block("a", 0));

        assertThatThrownBy(() -> deploy(Register.Indexed::new))
                .hasMessageContaining("mark it with the next @SinceVersion");
    }

    @Test
    void aChangedFunctionIsRefusedAtTheStart() throws Exception {
        deploy(Register.Indexed::new);
        register.addAll(Collections.nCopies(2500, block("a", 0)));
        register.addAll(Collections.nCopies(100, block("a", 7)));
        register.addAll(Collections.nCopies(2500, block("a", 0)));

        assertThatThrownBy(() -> deploy(Changed::new)).hasMessageContaining("its function has changed");
    }

    @Test
    void aChangeThatTheStartMissesRefusesTheCallsThatMeetIt() throws Exception {
        deploy(Register.Indexed::new);
        register.addAll(Collections.nCopies(4000, block("a", 0)));
        register.put(1030, block("a", 7));
        deploy(Changed::new);

        assertThatThrownBy(() -> register.find("a")).hasMessageContaining("its function has changed");
        assertThatThrownBy(() -> register.remove(1030)).hasMessageContaining("its function has changed");
        assertThat(register.size()).isEqualTo(4000);
    }

    @Test
    void anIndexCanBeRemovedOnlyAfterItHasErasedItself() throws Exception {
        deploy(Register.Indexed::new);
        register.addAll(Collections.nCopies(20, block("a", 0)));
        String earlier = service.description();
        assertThatThrownBy(() -> deploy(Register.Plain::new)).hasMessageContaining("first end it with @UntilVersion");
        assertThatThrownBy(() -> deploy(Added::new)).hasMessageContaining("contradicts its marks");

        deploy(Ending::new);
        service.requireSideBySideWith(earlier, 0);
        assertThat(register.find("a")).hasSize(20);
        raise();
        assertThatThrownBy(() -> register.find("a")).hasMessageContaining("does not exist");
        assertThatThrownBy(() -> deploy(Register.Indexed::new)).hasMessageContaining("contradicts its marks");
        assertThatThrownBy(() -> deploy(Register.Plain::new)).hasMessageContaining("run the earlier code until");

        finishSteps();
        deploy(Register.Plain::new);
        assertThat(service.state().withPrefix(Bytes.fromHex("08"))).isEmpty();
        assertThatThrownBy(() -> deploy(Added::new)).hasMessageContaining("lacks the rows that its map has");
    }

    @Test
    void descriptionsShowAnIndexThatWasAddedOrRemovedWithoutAVersion() {
        String plain = ObjectService.of(Register.class, Register.Plain::new).description();
        ObjectService indexed = ObjectService.of(Register.class, Register.Indexed::new);

        ObjectService.of(Register.class, Added::new).serviceVersions(0, 1).requireSideBySideWith(plain, 0);
        assertThatThrownBy(() -> indexed.requireSideBySideWith(plain, 0)).hasMessageContaining("index Register.index");
        assertThatThrownBy(() -> ObjectService.of(Register.class, Register.Plain::new)
                        .requireCompatibleWith(indexed.description()))
                .hasMessageContaining("lacks the index");
        assertThatThrownBy(() -> ObjectService.of(Register.class, Ending::new).newestServiceVersion())
                .hasMessageContaining("could never take effect");
    }

    @Test
    void anIndexThatIsMarkedToEndIsCheckedTooUnlessItIsNamedAsOutdated() throws Exception {
        deploy(Register.Indexed::new);
        register.addAll(Collections.nCopies(20, block("a", 0)));
        assertThatThrownBy(() -> deploy(EndingAndChanged::new))
                .hasMessageContaining("-Dquorate.outdatedIndexes=Register.index");

        System.setProperty("quorate.outdatedIndexes", "Register.index");
        try {
            deploy(EndingAndChanged::new);
        } finally {
            System.clearProperty("quorate.outdatedIndexes");
        }
        raise();
        finishSteps();
        deploy(Register.Plain::new);
    }

    @Test
    void oneDistantKeyDoesNotBlindTheSample() throws Exception {
        deploy(Partial::new);
        register.addAll(Collections.nCopies(1100, block("a", 0)));
        register.addAll(Collections.nCopies(3000, block("b", 7)));
        register.addAll(Collections.nCopies(20, block("a", 0)));
        register.put(Long.MAX_VALUE, block("a", 0));

        assertThatThrownBy(() -> deploy(Register.Indexed::new)).hasMessageContaining("its function has changed");
    }

    @Test
    void aClientThatTakesNoBackupsLearnsNoCountOfRows() throws Exception {
        deploy(Added::new);
        register.addAll(Collections.nCopies(137, block("a", 0)));
        raise();

        assertThat(state().rows()).isEqualTo(100);
    }

    public interface Words {
        void put(String key, String value);

        @ReadOnly
        List<String> pages(boolean byIndex);
    }

    static final class Dictionary implements Words {
        private final StoredMap<String, String> words = new StoredMap<>();

        @SinceVersion(1)
        private final StoredIndex<String, String, String> index =
                words.indexBy(value -> value.isEmpty() ? null : value);

        @Override
        public void put(String key, String value) {
            words.put(key, value);
        }

        @Override
        public List<String> pages(boolean byIndex) {
            List<String> all = new ArrayList<>();
            Optional<String> cursor = Optional.empty();
            do {
                Selection.Page<String> page =
                        (byIndex ? index : words).select(Span.all()).page(cursor, 1);
                all.addAll(page.rows());
                cursor = page.next();
            } while (cursor.isPresent());
            return all;
        }
    }

    @Test
    void theLongestKeysAreFilledAndPaged() throws Exception {
        ObjectService own = ObjectService.of(Words.class, Dictionary::new).serviceVersions(0, 1);
        LocalClient local = LocalClient.of(new ForwardingService(own) {
            @Override
            public int newestServiceVersion() {
                return version;
            }
        });
        Words words = ObjectClient.of(Words.class, local);
        int length = StateMap.MAX_KEY_BYTES;
        for (; ; length--) {
            String key = "z".repeat(length);
            if (catchThrowable(() -> words.put(key, "")) == null) {
                break;
            }
        }
        words.put("y".repeat(length), "");
        words.put("a".repeat(length - 2), "v");
        words.put("b".repeat(length - 2), "v");
        own.migrateToVersion(++version);
        for (int step = 0; step < 10; step++) {
            local.advance(Duration.ofMillis(1));
        }

        assertThat(words.pages(false)).hasSize(4);
        assertThat(words.pages(true)).hasSize(2);
    }
}
