package dev.quorate.core.map;

import static dev.quorate.core.map.RandomWrites.entries;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.storage.MemoryEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;

class TreeTest {
    private static final SequenceNumber FIRST = new SequenceNumber(1);

    @Property(tries = 12, seed = "31")
    @Tag("long")
    void behavesLikeATreeMapWhileItGrowsAndShrinks(@ForAll long seed) throws StoreException {
        RandomWrites writes = new RandomWrites(seed, Math.floorMod(seed, 2) == 0 ? 40 : 8000);
        MapStore store = MapStore.open(new MemoryEngine(), new MapStore.Memory(1 << 16, 1 << 20));
        Tree tree = Tree.empty(store::load);
        for (int round = 0; round < 24; round++) {
            tree = writes.write(tree, 500, round < 10 ? 0.05 : round < 20 ? 0.9 : 1);
            if (writes.random.nextBoolean()) {
                store.writeCheckpoint(writes.position(), tree).ifPresent(root -> checkShape(root.node(), true, store));
            }
            compare(tree, writes);
        }
        for (Bytes key : writes.model.keySet()) {
            tree = tree.delete(key, writes.position());
        }
        assertThat(tree.seal(new HashMap<>())).isEmpty();
    }

    private static void compare(Tree tree, RandomWrites writes) {
        NavigableMap<Bytes, Bytes> model = writes.model;
        assertThat(entries(tree)).isEqualTo(entries(model));
        assertThat(tree.size()).isEqualTo(model.size());
        assertThat(tree.bytes())
                .isEqualTo(model.entrySet().stream()
                        .mapToLong(entry ->
                                entry.getKey().length() + entry.getValue().length())
                        .sum());
        for (int i = 0; i < 5; i++) {
            Bytes from = writes.key();
            Bytes to = writes.key();
            assertThat(tree.get(from)).isEqualTo(Optional.ofNullable(model.get(from)));
            assertThat(entries(tree.range(from, Optional.of(to))))
                    .isEqualTo(from.compareTo(to) > 0 ? List.of() : entries(model.subMap(from, to)));
        }
    }

    private static Node checkShape(NodeId id, boolean isRoot, MapStore store) {
        Node node = store.load(id);
        if (node.level() > Node.LEAF) {
            assertThat(node.count()).isBetween(isRoot ? 2 : Edit.MAX_CHILDREN / 4, Edit.MAX_CHILDREN);
        } else if (node.level() == Node.LEAF) {
            assertThat(node.length()).isLessThanOrEqualTo(Edit.MAX_LEAF_BYTES);
        }
        for (int entry = 0; entry < node.count(); entry++) {
            if (node.isChild(entry)) {
                Node child = checkShape(node.childId(entry), false, store);
                assertThat(child.level()).isEqualTo(node.level() - 1);
                assertThat(child.key(0)).isEqualTo(node.key(entry));
            }
        }
        return node;
    }

    @Property(tries = 5, seed = "31")
    void theRootDoesNotDependOnWhenNodesWereWrittenOrReadAgain(@ForAll long seed) throws StoreException {
        RandomWrites once = new RandomWrites(seed, 2000);
        RandomWrites often = new RandomWrites(seed, 2000);
        MapStore store = MapStore.open(new MemoryEngine(), new MapStore.Memory(0, 0));
        Tree neverWritten = Tree.empty(NodeSource.NONE);
        Tree restarted = Tree.empty(store::load);
        for (int round = 0; round < 30; round++) {
            neverWritten = once.write(neverWritten, 100, round < 20 ? 0.1 : 0.7);
            restarted = often.write(restarted, 100, round < 20 ? 0.1 : 0.7);
            restarted = store.install(often.position(), store.writeCheckpoint(often.position(), restarted));
        }
        assertThat(restarted.seal(new HashMap<>())).isPresent().isEqualTo(neverWritten.seal(new HashMap<>()));
    }

    /** Stored states and proofs depend on every rule and number of {@link Edit} and {@link Node}. */
    @Test
    void theRootOfAFixedSequenceOfWritesNeverChanges() {
        RandomWrites writes = new RandomWrites(1, 8000);
        Tree tree = writes.write(Tree.empty(NodeSource.NONE), 6000, 0.05);
        tree = writes.write(tree, 4000, 0.9);

        assertThat(tree.seal(new HashMap<>()).orElseThrow().encode().toHex())
                .isEqualTo("000000000000000280001262265ed112c00e1b10425cc71bab685e62916e94075be814bebad42221"
                        + "6ceb023c000000000000036d00000000000db4dd");
    }

    @Test
    void keysWithALongCommonPrefixMakeTheTreeNoDeeper() {
        Tree tree = Tree.empty(NodeSource.NONE);
        for (int i = 0; i < 2000; i++) {
            byte[] key = new byte[StateMap.MAX_KEY_BYTES];
            ByteBuffer.wrap(key).putInt(key.length - Integer.BYTES, i);
            tree = tree.put(Bytes.wrap(key), Bytes.EMPTY, FIRST);
        }
        Map<Link, Bytes> nodes = new HashMap<>();
        tree.seal(nodes);

        assertThat(nodes.values().stream().mapToInt(node -> node.at(0)).max()).hasValue(4);
    }

    @Test
    void aNodeWithAnotherChildSharesTheBytesAndLeavesThemUnchanged() {
        Bytes key = Bytes.fromHex("01");
        Link first = new Link(NodeId.of(FIRST, key, false));
        Link second = new Link(NodeId.of(FIRST, Bytes.EMPTY, false));
        Node before = Node.parse(Node.of(2, key, first).encode(Link::id));

        Node after = before.withChild(0, second);

        assertThat(after.content().unsafeArray()).isSameAs(before.content().unsafeArray());
        assertThat(Node.parse(after.encode(Link::id)).childIds()).containsExactly(second.id());
        assertThat(before.childIds()).containsExactly(first.id());
    }
}
