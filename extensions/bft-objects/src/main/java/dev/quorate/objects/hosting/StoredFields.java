package dev.quorate.objects.hosting;

import dev.quorate.crypto.Bytes;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredQueue;
import dev.quorate.objects.StoredSet;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.StoredValue;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Access;
import dev.quorate.objects.evolution.UntilVersion;
import dev.quorate.objects.table.Bridge;
import dev.quorate.objects.table.Index;
import dev.quorate.objects.table.Table;
import dev.quorate.objects.table.Tables;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The fields of an object and its helpers that hold stored collections and indexes. Each is known by the path of fields that leads to it. */
final class StoredFields {
    private static final List<Class<?>> KINDS = List.of(
            StoredMap.class,
            StoredSet.class,
            StoredQueue.class,
            StoredValue.class,
            StoredTimers.class,
            StoredIndex.class);

    private final Bridge bridge;
    private final Map<List<Field>, Table<?, ?>> collections = new LinkedHashMap<>();
    private final Map<List<Field>, Index<?, ?, ?>> indexes = new LinkedHashMap<>();

    /**
     * Throws an {@link UnfitException} that names every such field that cannot be stored.
     *
     * @param since the first service version that has the object
     */
    StoredFields(String object, int since, List<Part> parts, Tables tables) {
        bridge = tables.bridge();
        forEachOwn(parts, (part, field) -> {
            if (field.getType() != StoredIndex.class) {
                Table<?, ?> table = tables.add(object, Math.max(since, part.since()), field);
                collections.put(part.pathTo(field), table);
                bridge.bind(Access.get(field, part.example()), table);
            }
        });
        forEachOwn(parts, (part, field) -> {
            if (Access.get(field, part.example()) instanceof StoredIndex<?, ?, ?> index) {
                indexes.put(
                        part.pathTo(field),
                        tables.indexes().add(object, part.since(), field, bridge.definitionOf(index)));
            }
        });
    }

    /** A collection belongs to the first part that has it. Any other has been handed it. */
    private static void forEachOwn(List<Part> parts, BiConsumer<Part, Field> action) {
        List<String> mistakes = new ArrayList<>();
        IdentityHashMap<Object, Part> owners = new IdentityHashMap<>();
        for (Part part : parts) {
            List<Field> helpers = part.helperFields();
            for (Field field : part.fields()) {
                try {
                    if (field.isAnnotationPresent(UntilVersion.class) && field.getType() != StoredIndex.class) {
                        throw new UnfitException("only an index can end: remove @UntilVersion");
                    } else if (helpers.contains(field)) {
                        requireOwn(field, part);
                    } else if (isStored(field)
                            && owners.computeIfAbsent(requireOwn(field, part), _ -> part)
                                    .path()
                                    .equals(part.path())) {
                        action.accept(part, field);
                    }
                } catch (UnfitException e) {
                    mistakes.add(mistake(field, e));
                }
            }
        }
        if (!mistakes.isEmpty()) {
            throw new UnfitException(String.join("\n", mistakes));
        }
    }

    /** Whether a version of the service has none of them. */
    boolean isEmptyIn(int version) {
        return collections.values().stream().noneMatch(table -> table.existsIn(version));
    }

    boolean hasTimers() {
        return timerFields().findAny().isPresent();
    }

    /** The names of the {@link StoredTimers}. */
    Stream<String> timerFields() {
        return collections.entrySet().stream()
                .filter(field -> field.getKey().getLast().getType() == StoredTimers.class)
                .map(field -> field.getValue().toString());
    }

    /** The field of an object that has the timer with this key of the map; empty if another object has it. */
    Optional<StoredTimers<?>> timers(Object object, Bytes key) {
        return collections.entrySet().stream()
                .filter(field -> field.getValue().layout().holds(key, Optional.of(key)))
                .findFirst()
                .map(field -> (StoredTimers<?>) valueAt(field.getKey(), object));
    }

    static boolean isStored(Field field) {
        return KINDS.contains(field.getType());
    }

    /** Returns the field's value. */
    private static Object requireOwn(Field field, Part part) {
        int modifiers = field.getModifiers();
        if (!Modifier.isFinal(modifiers) || Modifier.isStatic(modifiers) || Modifier.isTransient(modifiers)) {
            throw new UnfitException("make it final, and neither static nor transient");
        }
        return valueAt(List.of(Access.open(field)), part.example());
    }

    private static Object valueAt(List<Field> path, Object object) {
        Object value = object;
        for (Field field : path) {
            value = Access.get(field, value);
            if (value == null) {
                throw new UnfitException("null: create the collection where the field is declared");
            }
        }
        return value;
    }

    private static String mistake(Field field, UnfitException e) {
        return field.getDeclaringClass().getSimpleName() + "." + field.getName() + ": " + e.getMessage();
    }

    /** Connects the collections and indexes of a new object to their entries. */
    void bind(Object object) {
        collections.forEach((path, table) -> bindAt(path, object, value -> bridge.bind(value, table)));
        indexes.forEach((path, index) ->
                bindAt(path, object, value -> bridge.bind((StoredIndex<?, ?, ?>) value, index)));
    }

    private static void bindAt(List<Field> path, Object object, Consumer<Object> binding) {
        try {
            binding.accept(valueAt(path, object));
        } catch (UnfitException e) {
            throw new UnfitException(mistake(path.getLast(), e));
        }
    }
}
