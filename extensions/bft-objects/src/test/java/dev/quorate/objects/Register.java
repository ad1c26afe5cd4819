package dev.quorate.objects;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A service with indexes, and the releases through which it gains, changes and loses them. */
public interface Register {
    record Block(String account, int day, Optional<String> serial) {}

    record Holding(String account, int day) {}

    void put(long id, Block block);

    void addAll(List<Block> blocks);

    boolean remove(long id);

    @ReadOnly
    long size();

    /** Asks the index that the release is about. */
    @ReadOnly
    List<Long> find(String key);

    static Block block(String account, int day) {
        return new Block(account, day, Optional.empty());
    }

    static Block numbered(String serial) {
        return new Block("", 0, Optional.of(serial));
    }

    static List<Long> ids(Selection<Long, Block> rows) {
        return rows.entries().map(Map.Entry::getKey).toList();
    }

    class Plain implements Register {
        final StoredMap<Long, Block> blocks = new StoredMap<>();

        @Override
        public void put(long id, Block block) {
            blocks.put(id, block);
        }

        @Override
        public void addAll(List<Block> all) {
            all.forEach(block ->
                    blocks.put(blocks.last().map(last -> last.getKey() + 1).orElse(0L), block));
        }

        @Override
        public boolean remove(long id) {
            return blocks.remove(id);
        }

        @Override
        public long size() {
            return blocks.size();
        }

        @Override
        public List<Long> find(String key) {
            return List.of();
        }
    }

    final class Indexed extends Plain {
        private final StoredIndex<String, Long, Block> index = blocks.indexBy(Block::account);

        @Override
        public List<Long> find(String key) {
            return ids(index.equalTo(key));
        }
    }
}
