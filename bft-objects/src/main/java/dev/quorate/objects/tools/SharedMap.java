package dev.quorate.objects.tools;

import dev.quorate.objects.codec.Codec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A sorted map that all clients share, and in which they notice changes. Thread-safe.
 *
 * <pre>{@code
 * SharedMap<Settings> settings = tools.map("settings", Settings.class);
 * settings.update("shop", old -> old.orElse(Settings.DEFAULT).withDiscount(5));
 *
 * long seen = 0;
 * while (true) {
 *     Optional<Versioned<Settings>> now = settings.awaitChange("shop", seen, Duration.ofMinutes(1));
 *     now.map(Versioned::value).ifPresent(this::apply);
 *     seen = now.map(Versioned::version).orElse(0L);
 * }
 * }</pre>
 *
 * @param <V> a record, or another type that can be written
 */
public final class SharedMap<V> {
    private final Toolbox tools;
    private final String name;
    private final Codec<V> codec;

    SharedMap(Toolbox tools, String name, Codec<V> codec) {
        this.tools = tools;
        this.name = name;
        this.codec = codec;
    }

    /**
     * A value, and which of its versions it is.
     *
     * @param version above 0, and higher after each change
     */
    public record Versioned<V>(V value, long version) {}

    /** The value of a key; empty if there is none. */
    public Optional<Versioned<V>> get(String key) {
        return tools.maps()
                .get(name, key)
                .map(content -> new Versioned<>(codec.decode(content.value()), content.version()));
    }

    /** Sets a value, and returns its version. */
    public long put(String key, V value) {
        return tools.maps().put(name, key, codec.encode(value));
    }

    /** Sets a value if the key still has this version (0 means absent). Returns false if the version differs. */
    public boolean replace(String key, long version, V value) {
        return tools.maps().replace(name, key, version, Optional.of(codec.encode(value)));
    }

    /**
     * Computes a new value from the current one, and sets it. No change of another client is lost.
     *
     * @param change may be called several times
     */
    public V update(String key, Function<Optional<V>, V> change) {
        while (true) {
            Optional<Versioned<V>> old = get(key);
            V value = change.apply(old.map(Versioned::value));
            if (replace(key, old.map(Versioned::version).orElse(0L), value)) {
                return value;
            }
        }
    }

    /** Removes a value; false if there was none. */
    public boolean remove(String key) {
        return tools.maps().remove(name, key);
    }

    /** Up to {@code limit} keys that come after {@code after}, in their order. Begin with an empty string. */
    public List<String> keys(String after, int limit) {
        return tools.maps().keys(name, after, limit);
    }

    /**
     * Waits until a key has a version other than {@code seen}, at most for {@code wait}. Returns what it has then.
     * Changes that follow each other quickly may be seen as one.
     *
     * @param seen the version that the caller knows; 0 for none
     */
    public Optional<Versioned<V>> awaitChange(String key, long seen, Duration wait) throws InterruptedException {
        return tools.waiter()
                .poll(
                        () -> {
                            Optional<Versioned<V>> now = get(key);
                            return Optional.of(now).filter(known -> version(known) != seen);
                        },
                        wait)
                .orElseGet(() -> get(key));
    }

    private static long version(Optional<? extends Versioned<?>> value) {
        return value.isPresent() ? value.get().version() : 0;
    }
}
