package dev.quorate.objects.tools.legacy;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The replicated object behind {@link Maps}. */
public final class MapBook implements Maps {
    /** A key of one of the maps. */
    record Key(String map, String key) implements Comparable<Key> {
        @Override
        public int compareTo(Key that) {
            if (this == that) {
                return 0; // TreeMap compares its first key with itself, which failed to restore a null key.
            }
            int byMap = map.compareTo(that.map);
            return byMap == 0 ? key.compareTo(that.key) : byMap;
        }
    }

    private final SortedMap<Key, Content> entries = new TreeMap<>();
    /** Of all maps, so that a value which was removed and put again has another version. */
    private long lastVersion;

    private final transient Successor successor;

    public MapBook(Successor successor) {
        this.successor = successor;
    }

    @Override
    public Optional<Content> get(String map, String key) {
        successor.requireOpen();
        return Optional.ofNullable(entries.get(new Key(map, key)));
    }

    @Override
    public long put(String map, String key, byte[] value) {
        successor.requireOpen();
        lastVersion++;
        if (entries.isEmpty()) {
            // That comparison also refused a null in the first key.
            Objects.requireNonNull(map);
            Objects.requireNonNull(key);
        }
        entries.put(new Key(map, key), new Content(value, lastVersion));
        return lastVersion;
    }

    @Override
    public boolean replace(String map, String key, long version, Optional<byte[]> value) {
        successor.requireOpen();
        if (get(map, key).map(Content::version).orElse(0L) != version) {
            return false;
        }
        value.ifPresentOrElse(bytes -> put(map, key, bytes), () -> remove(map, key));
        return true;
    }

    @Override
    public boolean remove(String map, String key) {
        successor.requireOpen();
        return entries.remove(new Key(map, key)) != null;
    }

    @Override
    public List<String> keys(String map, String after, int limit) {
        successor.requireOpen();
        Objects.requireNonNull(map);
        return entries.tailMap(new Key(map, after + '\0')).keySet().stream()
                .takeWhile(key -> key.map().equals(map))
                .limit(Math.max(0, limit))
                .map(Key::key)
                .toList();
    }

    @Override
    public boolean move() {
        Step step = successor.begin(lastVersion);
        step.drain(entries, (key, content) -> {
            Content rest = new Content(step.cutTail(false, content.version(), content.value()), content.version());
            if (step.isOver()) {
                return Optional.of(rest);
            }
            successor.entry(key.map(), String.valueOf(key.key()), rest.version(), rest.value());
            return Optional.empty();
        });
        return successor.end(Maps.class, entries.isEmpty());
    }
}
