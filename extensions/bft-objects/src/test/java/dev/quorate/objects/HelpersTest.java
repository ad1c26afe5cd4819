package dev.quorate.objects;

import static dev.quorate.objects.Register.block;
import static dev.quorate.objects.Register.ids;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.objects.Register.Block;
import dev.quorate.objects.evolution.SinceVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Helper classes that own stored collections. */
class HelpersTest {
    static final class Blocks {
        private final StoredMap<Long, Block> blocks = new StoredMap<>();
        private final StoredIndex<String, Long, Block> index = blocks.indexBy(Block::account);
    }

    /** Gets a collection that another helper owns. */
    static final class Expiry {
        private final StoredTimers<Long> deadlines = new StoredTimers<>(this::expire);
        private final StoredMap<Long, Block> expiring;
        private final Agreed agreed;

        Expiry(StoredMap<Long, Block> expiring, Agreed agreed) {
            this.expiring = expiring;
            this.agreed = agreed;
        }

        void start(long id) {
            deadlines.set(id, agreed.time().plusSeconds(60));
        }

        private void expire(long id) {
            expiring.remove(id);
        }
    }

    static class Split implements Register {
        private final Blocks store = new Blocks();
        private final Expiry expiry;

        Split(Agreed agreed) {
            expiry = new Expiry(store.blocks, agreed);
        }

        @Override
        public void put(long id, Block block) {
            store.blocks.put(id, block);
            expiry.start(id);
        }

        @Override
        public void addAll(List<Block> blocks) {}

        @Override
        public boolean remove(long id) {
            return store.blocks.remove(id);
        }

        @Override
        public long size() {
            return store.blocks.size();
        }

        @Override
        public List<Long> find(String key) {
            return ids(store.index.equalTo(key));
        }
    }

    @Test
    void aCollectionKeepsItsDataWhenItMovesIntoAHelper() throws IOException {
        ObjectService whole = ObjectService.of(Register.class, Register.Indexed::new);
        ObjectClient.of(Register.class, LocalClient.of(whole)).put(1, block("a", 0));
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        whole.snapshot(new SnapshotWriter(state, 0));

        ObjectService split = ObjectService.of(Register.class, Split::new);
        split.restore(new SnapshotReader(new ByteArrayInputStream(state.toByteArray()), 0));
        LocalClient client = LocalClient.of(split);
        Register register = ObjectClient.of(Register.class, client);
        register.put(2, block("a", 0));
        assertThat(register.find("a")).containsExactly(1L, 2L);

        client.advance(Duration.ofMinutes(1));
        assertThat(register.find("a")).containsExactly(1L);
    }

    static final class Lending extends Register.Plain {
        record Borrower(StoredSet<Long> ids) {}

        private final StoredSet<Long> ids = new StoredSet<>();
        private final transient Borrower borrower = new Borrower(ids);

        @Override
        public void put(long id, Block block) {
            borrower.ids().add(id);
        }

        @Override
        public long size() {
            return ids.size();
        }
    }

    @Test
    void aTransientHelperUsesTheCollectionsThatItIsHanded() {
        Register register =
                ObjectClient.of(Register.class, LocalClient.of(ObjectService.of(Register.class, Lending::new)));

        register.put(1, block("a", 0));

        assertThat(register.size()).isOne();
    }

    static final class Hidden extends Register.Plain {
        private final transient Tags helper = new Tags();

        @Override
        public void put(long id, Block block) {
            helper.tags.add(block.account());
        }
    }

    static final class Unstored extends Register.Plain {
        final transient StoredSet<String> tags = new StoredSet<>();
    }

    @Test
    void noCollectionIsTransient() {
        assertThatThrownBy(() -> ObjectService.of(Register.class, Unstored::new))
                .hasMessageContaining("neither static nor transient");
        assertThatThrownBy(() -> ObjectClient.of(
                                Register.class, LocalClient.of(ObjectService.of(Register.class, Hidden::new)))
                        .put(1, block("a", 0)))
                .hasMessageContaining("or of a helper that is not transient");
    }

    static final class Counting {
        final StoredSet<Long> seen = new StoredSet<>();
        long count;
    }

    static final class WithState extends Register.Plain {
        final Counting helper = new Counting();
    }

    static final class Twice extends Register.Plain {
        final Blocks helper = new Blocks();
    }

    static final class Replaceable extends Register.Plain {
        Tags helper = new Tags();
    }

    static final class Tags {
        final StoredSet<String> tags = new StoredSet<>();
    }

    static final class Later extends Register.Plain {
        @SinceVersion(1)
        final Tags helper = new Tags();
    }

    @Test
    void aHelperFollowsTheRulesOfItsObject() {
        assertThatThrownBy(() -> ObjectService.of(Register.class, WithState::new))
                .hasMessageContaining("Counting.count: a helper keeps its state in stored collections");
        assertThatThrownBy(() -> ObjectService.of(Register.class, Twice::new))
                .hasMessageContaining("another field is known as blocks");
        assertThatThrownBy(() -> ObjectService.of(Register.class, Replaceable::new))
                .hasMessageContaining("Replaceable.helper: make it final");
    }

    @Test
    void aHelpersVersionIsThatOfItsCollections() {
        ObjectService later = ObjectService.of(Register.class, Later::new).serviceVersions(0, 1);

        later.requireSideBySideWith(
                ObjectService.of(Register.class, Register.Plain::new).description(), 0);
        assertThat(later.description()).contains("stored Register.tags");
    }
}
