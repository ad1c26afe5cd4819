package dev.quorate.objects.hosting;

import dev.quorate.crypto.Bytes;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredQueue;
import dev.quorate.objects.StoredSet;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.StoredValue;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Access;
import dev.quorate.objects.table.Table;
import dev.quorate.objects.table.Tables;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The fields of an object that hold stored collections. */
final class StoredFields {
    private static final List<Class<?>> KINDS =
            List.of(StoredMap.class, StoredSet.class, StoredQueue.class, StoredValue.class, StoredTimers.class);

    private final Map<Field, Table<?, ?>> fields = new LinkedHashMap<>();

    /**
     * Throws an {@link UnfitException} that names every such field that cannot be stored.
     *
     * @param since the first service version that has the object
     */
    StoredFields(String object, int since, Class<?> type, Tables tables) {
        List<String> mistakes = new ArrayList<>();
        for (Class<?> each = type; each != Object.class; each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                try {
                    if (isStored(field)) {
                        fields.put(requireOwn(field), tables.add(object, since, field));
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
        return fields.values().stream().noneMatch(table -> table.existsIn(version));
    }

    boolean hasTimers() {
        return timerFields().findAny().isPresent();
    }

    /** The names of the {@link StoredTimers}. */
    Stream<String> timerFields() {
        return fields.entrySet().stream()
                .filter(field -> field.getKey().getType() == StoredTimers.class)
                .map(field -> field.getValue().toString());
    }

    /** The field of an object that has the timer with this key of the map; empty if another object has it. */
    Optional<StoredTimers<?>> timers(Object object, Bytes key) {
        return fields.entrySet().stream()
                .filter(field -> field.getValue().layout().holds(key, Optional.of(key)))
                .findFirst()
                .map(field -> (StoredTimers<?>) Access.get(field.getKey(), object));
    }

    static boolean isStored(Field field) {
        return KINDS.contains(field.getType());
    }

    private static Field requireOwn(Field field) {
        int modifiers = field.getModifiers();
        if (!Modifier.isFinal(modifiers) || Modifier.isStatic(modifiers) || Modifier.isTransient(modifiers)) {
            throw new UnfitException("make it final, and neither static nor transient");
        }
        return Access.open(field);
    }

    private static String mistake(Field field, UnfitException e) {
        return field.getDeclaringClass().getSimpleName() + "." + field.getName() + ": " + e.getMessage();
    }

    /** Connects the collections of a new object to their entries. */
    void bind(Object object) {
        fields.forEach((field, table) -> {
            try {
                Object collection = Access.get(field, object);
                if (collection == null) {
                    throw new UnfitException("null: create the collection where the field is declared");
                }
                table.tables().bridge().bind(collection, table);
            } catch (UnfitException e) {
                throw new UnfitException(mistake(field, e));
            }
        });
    }
}
