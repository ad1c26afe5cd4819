package dev.quorate.core.check;

import dev.quorate.core.check.Referent.Text;
import dev.quorate.core.check.Routine.Site;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The objects that exist before the first call, as far as the code reads them. */
final class Heap {
    /** How many objects of one container are examined. Further ones rarely bring other code. */
    private static final int MAX_CONTENTS = 256;

    /** A field of one object, or a static field. */
    static final class Slot {
        final Optional<Held> owner;
        final Field field;
        final Optional<Referent> value;
        /** Null unless code assigns it. */
        Site writtenAt;

        private Slot(Optional<Held> owner, Field field, Optional<Referent> value) {
            this.owner = owner;
            this.field = field;
            this.value = value;
        }

        Optional<Held> held() {
            return value.filter(Held.class::isInstance).map(Held.class::cast);
        }

        void write(Site site) {
            writtenAt = writtenAt == null ? site : writtenAt;
        }
    }

    record Read(Slot slot, Site site, Flow value) {}

    private final Classes classes;
    private final Predicate<Field> opener;
    private final Consumer<Held> onFound;
    private final IdentityHashMap<Object, Held> objects = new IdentityHashMap<>();
    private final Map<Field, Slot> statics = new LinkedHashMap<>();
    private final List<Read> reads = new ArrayList<>();
    private boolean isComplete;

    /**
     * @param opener makes a field accessible that this module cannot
     * @param onFound hears once of each object
     */
    Heap(Classes classes, Predicate<Field> opener, Consumer<Held> onFound) {
        this.classes = classes;
        this.opener = opener;
        this.onFound = onFound;
    }

    /** Returns what calls read. From now on, no further field is examined, so no further class is initialised. */
    List<Read> complete() {
        isComplete = true;
        return List.copyOf(reads);
    }

    Held hold(Object value, Optional<Field> origin) {
        Held held = objects.get(value);
        if (held == null) {
            held = new Held(value, origin);
            objects.put(value, held);
            onFound.accept(held);
        }
        return held;
    }

    void read(Slot slot, Site site, Flow value) {
        slot.value.ifPresent(value.referents::add);
        reads.add(new Read(slot, site, value));
    }

    /** The static fields that the code uses. */
    List<Slot> statics() {
        return List.copyOf(statics.values());
    }

    Optional<Slot> staticSlot(Field field) {
        return slot(statics, Optional.empty(), field);
    }

    Optional<Slot> slot(Held owner, Field field) {
        return slot(owner.slots, Optional.of(owner), field);
    }

    private Optional<Slot> slot(Map<Field, Slot> slots, Optional<Held> owner, Field field) {
        if (!isComplete && !slots.containsKey(field)) {
            Object value = valueOf(field, owner.map(held -> held.value).orElse(null));
            Class<?> declaring = field.getDeclaringClass();
            Optional<Field> origin = classes.isTrusted(declaring) || declaring.isHidden()
                    ? owner.flatMap(held -> held.origin)
                    : Optional.of(field);
            Optional<Referent> referent = value instanceof String text
                    ? Optional.of(new Text(text))
                    : Optional.ofNullable(value).filter(Heap::isObject).map(_ -> hold(value, origin));
            slots.put(field, new Slot(owner, field, referent));
        }
        return Optional.ofNullable(slots.get(field));
    }

    /** Null if the field is primitive, or cannot be read. */
    Object valueOf(Field field, Object owner) {
        try {
            return !field.getType().isPrimitive() && (field.trySetAccessible() || opener.test(field))
                    ? field.get(owner)
                    : null;
        } catch (IllegalAccessException | LinkageError e) {
            return null; // Its class cannot be initialised, so no call gets this far.
        }
    }

    static boolean isObject(Object value) {
        return value != null && !(value instanceof String || value instanceof Long || value instanceof Integer);
    }

    /** The constants that are instances of an enum, or of the class of a constant with a body. */
    List<Held> constantsOf(Class<?> type) {
        List<Held> constants = new ArrayList<>();
        for (Field field : classes.fields(type)) {
            if (field.isEnumConstant() && Modifier.isStatic(field.getModifiers())) {
                staticSlot(field)
                        .flatMap(Slot::held)
                        .filter(held -> type.isInstance(held.value))
                        .ifPresent(constants::add);
            }
        }
        return constants;
    }

    /** What an array or a trusted container holds. The user's containers are searched like other objects. */
    List<Held> contents(Held container) {
        if (container.contents == null) {
            container.contents = List.of();
            container.contents = elementsOf(container.value).stream()
                    .map(element -> hold(element, container.origin))
                    .toList();
        }
        return container.contents;
    }

    List<?> elementsOf(Object value) {
        try {
            return stream(value).limit(MAX_CONTENTS).filter(Heap::isObject).toList();
        } catch (RuntimeException e) {
            return List.of(); // Another thread is changing it, or a thread-local has no value outside a call.
        }
    }

    private Stream<?> stream(Object value) {
        return switch (classes.isTrusted(value.getClass()) ? value : null) {
            case Object[] array -> Arrays.stream(array);
            case Collection<?> collection -> collection.stream();
            case Map<?, ?> map -> Stream.concat(map.values().stream(), map.keySet().stream());
            case Optional<?> optional -> optional.stream();
            case AtomicReference<?> reference -> Stream.of((Object) reference.get());
            case ThreadLocal<?> local -> Stream.of((Object) local.get());
            case null, default -> Stream.empty();
        };
    }

    Optional<Held> comparatorOf(Held container) {
        Object comparator = switch (classes.isTrusted(container.type()) ? container.value : null) {
            case SortedMap<?, ?> map -> map.comparator();
            case SortedSet<?> set -> set.comparator();
            case PriorityQueue<?> queue -> queue.comparator();
            case null, default -> null;
        };
        return Optional.ofNullable(comparator).map(_ -> hold(comparator, container.origin));
    }
}
