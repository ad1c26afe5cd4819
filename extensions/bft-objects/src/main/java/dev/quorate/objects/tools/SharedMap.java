package dev.quorate.objects.tools;

import dev.quorate.objects.Entries;
import dev.quorate.objects.Span;
import dev.quorate.objects.Watch.Change;
import dev.quorate.objects.Watch.Changes;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.tools.ToolboxCalls.Keys;
import dev.quorate.objects.tools.ToolboxCalls.Value;
import dev.quorate.objects.tools.ToolboxState.Content;
import dev.quorate.objects.tools.ToolboxState.EntryKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A sorted map that all clients share and can watch for changes. Thread-safe.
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
 * <p>A key of more than 1024 bytes is stored, listed and reported in a short form, which ends with its digest. Both forms name the
 * same entry.
 *
 * @param <V> a record, or another type that can be encoded
 */
public final class SharedMap<V> {
    private static final Entries<EntryKey, Content> ENTRIES =
            Entries.ofMap(ToolboxCalls.class, "entries", EntryKey.class, Content.class);

    private final Caller caller;
    private final String name;
    private final Typed<V> type;

    SharedMap(Caller caller, ObjectId id, Codec<V> codec) {
        this.caller = caller;
        this.name = id.name();
        this.type = new Typed<>(caller.client(), id, codec);
    }

    /**
     * A value and its version.
     *
     * @param <V> the type of the values
     * @param version positive, and higher after each change
     */
    public record Versioned<V>(V value, long version) {}

    /**
     * Returns the value of a key; empty if there is none.
     *
     * @throws IllegalArgumentException if it was written with a type that this client cannot read
     */
    public Optional<Versioned<V>> get(String key) {
        return fetch(key).map(this::decode);
    }

    private Optional<Value> fetch(String key) {
        return caller.read(calls -> calls.get(name, stored(key)));
    }

    /**
     * Sets a value, whatever was there, and returns its version.
     *
     * @throws IllegalArgumentException if the map has a type that this client cannot read
     */
    public long put(String key, V value) {
        return put(key, value, Optional.empty());
    }

    /**
     * Sets a value if the key still has this version (0 means absent). Returns false if the version differs.
     *
     * @throws IllegalArgumentException if the present value has a component that this client's type lacks
     */
    public boolean replace(String key, long version, V value) {
        if (version != 0) {
            fetchIfPermitted(key).filter(old -> old.version() == version).ifPresent(type::decodeWhole);
        }
        return put(key, value, Optional.of(version)) > 0;
    }

    /** A client that may only write cannot have derived its value from the present one. */
    private Optional<Value> fetchIfPermitted(String key) {
        return Caller.join(() -> Caller.recover(
                caller.sendIdempotent(calls -> calls.get(name, stored(key))),
                failure -> Caller.refusal(failure, Refusal.Why.PERMISSION).isPresent()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure)));
    }

    private long put(String key, V value, Optional<Long> version) {
        byte[] bytes = type.encode(value);
        return Caller.join(() -> type.send(use -> caller.send(calls -> calls.put(use, stored(key), bytes, version))));
    }

    /**
     * Computes a new value from the current one, and sets it. Concurrent updates by other clients are never lost.
     *
     * @param change may be called several times
     * @throws dev.quorate.core.InvocationException with {@code TIMEOUT} if others keep changing the key for {@code clientTimeoutMillis}
     * @throws IllegalArgumentException if the present value has a component that this client's type lacks. Nothing has changed then
     */
    public V update(String key, Function<Optional<V>, V> change) {
        Optional<V> set = caller.inSteps(false, () -> {
            Optional<Value> old = fetch(key);
            V value = change.apply(old.map(type::decodeWhole));
            boolean isSet = put(key, value, Optional.of(old.map(Value::version).orElse(0L))) > 0;
            return isSet ? Optional.of(Optional.ofNullable(value)) : Optional.empty();
        });
        return set.orElse(null);
    }

    /** Removes a value, and returns whether it was present. */
    public boolean remove(String key) {
        return caller.call(calls -> calls.remove(name, stored(key)));
    }

    /** Returns the first {@code limit} keys, in order. To continue, pass the last of them to {@link #keys(String, int)}. */
    public List<String> keys(int limit) {
        return keys(Optional.empty(), limit);
    }

    /**
     * Returns up to {@code limit} keys that follow {@code after}, in order. More than 500 take several calls. The empty key
     * follows no other key, so only {@link #keys(int)} lists it.
     */
    public List<String> keys(String after, int limit) {
        Arguments.requireLocally(after, "the key");
        return keys(Optional.of(stored(after)), limit);
    }

    private List<String> keys(Optional<String> after, int limit) {
        List<String> all = new ArrayList<>();
        return limit <= 0
                ? List.of()
                : caller.inSteps(false, () -> {
                    Optional<String> last = all.isEmpty() ? after : Optional.of(all.getLast());
                    int left = limit - all.size();
                    Keys page = caller.read(calls -> calls.keys(name, last, left));
                    all.addAll(page.keys());
                    return page.hasMore() && all.size() < limit ? Optional.empty() : Optional.of(List.copyOf(all));
                });
    }

    /**
     * Waits up to {@code wait} until a key has a version other than {@code seen}, and returns its value at that point. Changes in
     * quick succession may be seen as one; use {@link #watch} to see each.
     *
     * @param seen the version that the caller knows; 0 for none
     */
    public Optional<Versioned<V>> awaitChange(String key, long seen, Duration wait) throws InterruptedException {
        long deadline = caller.waiter().deadline(wait);
        try (var feed = new Feed<>(caller, ENTRIES, span(only(key)))) {
            feed.next(deadline);
            Optional<Versioned<V>> known = read(key, deadline);
            while (known.map(Versioned::version).orElse(0L) == seen) {
                Optional<Changes<EntryKey, Content>> told = feed.next(deadline);
                if (told.isEmpty()) {
                    break;
                } else if (told.get().hasGap() || !told.get().changes().isEmpty()) {
                    // If the key is absent, no version shows whether a change is from before this call.
                    boolean isCurrent = seen > 0 || !feed.mayTellPast();
                    known = latest(told.get()).filter(value -> isCurrent && value.version() >= seen);
                    known = known.isPresent() ? known : read(key, deadline);
                }
            }
            return known;
        }
    }

    private Optional<Versioned<V>> read(String key, long deadline) throws InterruptedException {
        return caller.untilKnown(calls -> calls.get(name, stored(key)), deadline)
                .map(this::decode);
    }

    /** The value that the last change has set, if the watch has brought it. */
    private Optional<Versioned<V>> latest(Changes<EntryKey, Content> told) {
        return told.changes().stream()
                .reduce((earlier, later) -> later)
                .flatMap(Change::value)
                .flatMap(this::watched);
    }

    /** Starts watching a key: see {@link #watch(Span)}. */
    public MapWatch<V> watch(String key) throws InterruptedException {
        return watch(only(key));
    }

    /**
     * Starts watching keys, such as {@code Span.startingWith("shop/")}. The watch reports every change made after this method
     * returns, or else a gap, so start it before reading the current entries. Needs {@link Permission#READ}.
     *
     * @throws IllegalArgumentException if a bound of a range has more than 956 bytes
     */
    public MapWatch<V> watch(Span<String> keys) throws InterruptedException {
        return new MapWatch<>(ENTRIES.watch(caller.client(), span(keys)), this::watched);
    }

    private static Span<String> only(String key) {
        Arguments.requireLocally(key, "the key");
        return Span.key(key);
    }

    private Span<EntryKey> span(Span<String> keys) {
        Arguments.requireLocally(name, "the name");
        if (!keys.from().equals(keys.to())) {
            keys.from().ifPresent(Arguments::requireBound);
            keys.to().ifPresent(Arguments::requireBound);
        }
        Span<EntryKey> all = EntryKey.from(name, "");
        return new Span<>(
                keys.from().map(key -> new EntryKey(name, stored(key))).or(all::from),
                keys.includesFrom() || keys.from().isEmpty(),
                keys.to().map(key -> new EntryKey(name, stored(key))).or(all::to),
                keys.includesTo());
    }

    /** Empty if the value is not there in full, or cannot be read. */
    private Optional<Versioned<V>> watched(Content content) {
        try {
            return Optional.of(content)
                    .filter(ValueTable::isWhole)
                    .map(whole -> decode(new Value(whole.type(), whole.firstPart(), whole.version())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the access control for this map. */
    public Ownership ownership() {
        return new Ownership(caller, type.use());
    }

    private Versioned<V> decode(Value value) {
        return new Versioned<>(type.decode(value), value.version());
    }

    private static String stored(String key) {
        return key == null ? null : Arguments.shorten(key, Arguments.MAX_KEY_BYTES);
    }
}
