package dev.quorate.objects.table;

import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.StoredQueue;
import dev.quorate.objects.StoredSet;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.StoredValue;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Evolution;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.Version;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The stored collections of a service, and the map on which they work during a call. */
public final class Tables {
    /** By their names. Complete before the service starts. */
    private final SortedMap<String, Table<?, ?>> all = new TreeMap<>();
    /** Entry counts of the collections that this call has used, by the collections' keys. */
    private final SortedMap<Bytes, EntryCounts> entryCounts = new TreeMap<>();
    /** Those that the present call has read, by their versions. */
    private final SortedMap<Bytes, String> declarationsRead = new TreeMap<>();

    private final Indexes indexes = new Indexes();
    private final Bridge bridge;

    /** Null between calls. */
    private StateMap state;

    private boolean isWritable;
    private Thread caller;
    private Schedule timers;
    /** What has interrupted {@link #writeWhole} in this call, or null. */
    private RuntimeException interruption;

    /** The first to which the present call has written in vain, or null. */
    private Table<?, ?> dropped;

    private Consumer<String> droppedWrites = report -> {};

    public Tables(Bridge bridge) {
        this.bridge = bridge;
    }

    public Indexes indexes() {
        return indexes;
    }

    public Collection<Table<?, ?>> all() {
        return all.values();
    }

    public Bridge bridge() {
        return bridge;
    }

    /**
     * Makes the table of a field. Throws an {@link UnfitException} if its types cannot be stored.
     *
     * @param ownerSince the first service version that has the field's object or helper
     */
    public Table<?, ?> add(String object, int ownerSince, Field field) {
        int since = Math.max(ownerSince, Version.since(field));
        Table.Types types = typesOf(field);
        Table<?, ?> table =
                new Table<>(types, Version.forms(0, version -> layout(object, field, types, version)), since, this);
        if (!table.layoutIn(0).keyType().shape().equals(table.layout().keyType().shape())) {
            throw new UnfitException(
                    "its keys cannot gain a component: add a field with another record as its key, and move the entries");
        } else if (all.putIfAbsent(table.layout().name(), table) != null) {
            throw new UnfitException("another field is known as " + Names.of(field) + ": rename one");
        }
        OrderRules.requireNaturalKeys(field, table.layout().keyType());
        return table;
    }

    private static Table.Types typesOf(Field field) {
        Class<?> kind = field.getType();
        Type[] types = Codecs.typeArguments(field);
        Type implied = kind == StoredSet.class ? Boolean.class : Instant.class;
        return new Table.Types(
                kind == StoredQueue.class || kind == StoredValue.class ? Long.class : types[0],
                kind == StoredSet.class || kind == StoredTimers.class ? implied : types[types.length - 1]);
    }

    private static Layout<Object, Object> layout(String object, Field field, Table.Types types, Version version) {
        Codec<Object> keys = Codecs.of(types.key(), version);
        Codec<Object> values = Codecs.ofImmutable(types.value(), field, version);
        String name = object + "." + Names.of(field);
        try {
            return new Layout<>(name, field.getType(), keys, values);
        } catch (UnfitException unfitKey) {
            throw new UnfitException(unfitKey.getMessage() + ". The integers are byte, short, int and long");
        }
    }

    /** The table that contains a range of the map; empty if none does. On any thread. */
    public Optional<Table<?, ?>> find(Bytes from, Optional<Bytes> to) {
        return all.values().stream()
                .filter(table -> table.layout().holds(from, to))
                .findFirst();
    }

    /** The table of a key of the map; empty for the library's own entries. On any thread. */
    public Optional<Table<?, ?>> find(Bytes key) {
        return find(key, Optional.of(key));
    }

    public Optional<Table<?, ?>> named(String name) {
        return Optional.ofNullable(all.get(name));
    }

    public Optional<String> nameOf(Bytes key) {
        return find(key).map(Table::toString).or(() -> indexes.find(key).map(Index::toString));
    }

    /** A key of the map for a log. On any thread. */
    public Optional<String> describe(Bytes key) {
        return find(key)
                .map(table -> table.layout().describe(key))
                .or(() -> all.values().stream()
                        .filter(table -> table.layout().countsKey().equals(key))
                        .map(table -> table + ".size()")
                        .findFirst())
                .or(() -> indexes.find(key).map(Index::toString));
    }

    /** The table for a range that a client names, which is refused if no table contains it. */
    public Table<?, ?> holding(Bytes from, Optional<Bytes> to) throws OperationRefusedException {
        return find(from, to)
                .filter(Table::exists)
                .orElseThrow(() -> new OperationRefusedException("The replicas have no such stored collection: check"
                        + " the interface, the field's name and the type of its keys"));
    }

    public void scheduleWith(Schedule own) {
        timers = own;
    }

    public Schedule timers() {
        return timers;
    }

    // --- a call

    public void begin(StateMap present, boolean mayWrite) {
        state = present;
        isWritable = mayWrite;
        caller = Thread.currentThread();
    }

    /** For writes that belong together. If they throw, the call fails, even if the service catches the exception. */
    public void writeWhole(Runnable writes) {
        state();
        try {
            writes.run();
        } catch (RuntimeException e) {
            interruption = e;
            throw e;
        }
    }

    /** Completes the writes of a call that has succeeded. This can still refuse it. */
    public void flush() {
        if (interruption != null) {
            throw interruption;
        }
        entryCounts.forEach((key, counts) -> {
            if (counts.isChanged()) {
                state.put(key, counts.encode());
            }
        });
        if (dropped != null) {
            droppedWrites.accept(dropped.writtenTooEarly());
        }
    }

    public void end() {
        state = null;
        caller = null;
        interruption = null;
        dropped = null;
        entryCounts.clear();
        indexes.onCallEnded();
        declarationsRead.clear();
    }

    public StateMap state() {
        if (caller != Thread.currentThread()) {
            throw new IllegalStateException("a stored collection works only during a call, on the thread of that call");
        }
        return state;
    }

    StateMap writableState() {
        StateMap present = state();
        if (!isWritable) {
            throw new UnfitException("a @ReadOnly method must not change it: remove the annotation");
        }
        return present;
    }

    EntryCounts counts(Table<?, ?> table) {
        StateMap present = state();
        return entryCounts.computeIfAbsent(table.layout().countsKey(), key -> new EntryCounts(present.get(key)));
    }

    // --- versions

    /** From now on, entries are written with the types of this service version. */
    public void enter(int version) {
        all.values().forEach(table -> table.enter(version));
    }

    void noteDroppedWrite(Table<?, ?> table) {
        if (dropped == null && isWritable) {
            dropped = table;
        }
    }

    /**
     * Sets who learns of each call, timer or migration that succeeds after a write to a collection of a later service version. Releases
     * up to 1.0 kept such a write, so a replay of their log must not drop it in silence.
     *
     * @param listener gets the field's name and the remedy, on the service's thread
     */
    public void reportDroppedWritesTo(Consumer<String> listener) {
        droppedWrites = listener;
    }

    /** Throws an {@link UnfitException} if a map has ever had entries of a collection that its service version lacks. */
    public void requireNoneWrittenEarly(StateMap map, int version) {
        String mistakes = all.values().stream()
                .filter(table -> !table.existsIn(version))
                .filter(table -> map.get(table.layout().countsKey()).isPresent())
                .map(Table::writtenTooEarly)
                .collect(Collectors.joining("\n"));
        if (!mistakes.isEmpty()) {
            throw new UnfitException(mistakes);
        }
    }

    void declare(Layout<?, ?> layout) {
        if (declaration(state(), layout.version()).isEmpty()) {
            state.put(
                    Layout.declarationKey(layout.version()),
                    Bytes.wrap(layout.declaration().getBytes(StandardCharsets.UTF_8)));
        }
    }

    /** The declaration of a version that a client names; empty if there is none. */
    public Optional<String> findDeclaration(Bytes version) {
        return declaration(state(), version);
    }

    /** The declaration of a stored value. Each call reads it once. */
    String declaration(Bytes version) {
        StateMap present = state();
        return declarationsRead.computeIfAbsent(
                version, same -> declaration(present, same).orElseThrow());
    }

    private static Optional<String> declaration(StateMap map, Bytes version) {
        return map.get(Layout.declarationKey(version))
                .map(text -> new String(text.unsafeArray(), StandardCharsets.UTF_8));
    }

    /** The declarations in a version of the service. */
    public List<String> declarations(int version) {
        return all.values().stream()
                .filter(table -> table.existsIn(version))
                .map(table -> table.layoutIn(version).declaration())
                .toList();
    }

    /** The declarations under which the entries of a map were written. */
    public static List<String> declarationsInUse(StateMap map) {
        List<String> declarations = new ArrayList<>();
        for (StateMap.Entry counts : map.withPrefix(Layout.ENTRY_COUNTS)) {
            for (Bytes version : new EntryCounts(Optional.of(counts.value())).versions()) {
                declarations.add(declaration(map, version).orElseThrow());
            }
        }
        return declarations;
    }

    /** Throws an {@link UnfitException} unless this version can read what was stored under a declaration. */
    public void requireReadable(String declaration, int version) {
        Table<?, ?> table = all.get(declaration.split(" ", 2)[0]);
        if (table == null) {
            throw new UnfitException("this version has no such stored collection: rename it with @KnownAs, or remove"
                    + " its entries with the earlier version first");
        }
        table.layoutIn(Version.NEWEST).decoder(declaration, Evolution.STRICT);
        try {
            table.layoutIn(version).decoder(declaration, Evolution.STRICT);
        } catch (UnfitException e) {
            throw new UnfitException(
                    "its entries already have something that @SinceVersion marks as later: remove that mark. In service version "
                            + version + ", " + e.getMessage());
        }
    }
}
