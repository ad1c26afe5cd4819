package dev.quorate.core.check;

import dev.quorate.core.check.Routine.Site;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An object that exists before the first call, and that the service or a static field holds. */
final class Held implements Referent {
    /** The types through which code can see and change a container. */
    private static final List<Class<?>> VIEWS = List.of(Iterable.class, Map.class, Iterator.class, Map.Entry.class);

    final Object value;
    /** The field of the user's code through which it was found first. Empty for the service itself. */
    final Optional<Field> origin;

    final Map<Field, Heap.Slot> slots = new LinkedHashMap<>();
    /** Null until they are needed. */
    List<Held> contents;
    /** Null unless code changes it through the JDK, or as an array. */
    Site changedAt;

    /** Whether the JDK has got it in a way that may hide a change from the search. */
    boolean isOutOfSight;

    boolean isSaved;

    Held(Object value, Optional<Field> origin) {
        this.value = value;
        this.origin = origin;
    }

    Class<?> type() {
        return value.getClass();
    }

    void change(Site site) {
        changedAt = changedAt == null ? site : changedAt;
    }

    boolean isLambda() {
        return type().isHidden() && type().getName().contains(Lambdas.MARK);
    }

    boolean isContainer() {
        return value instanceof Collection || value instanceof Map;
    }

    /** Whether a value of this type can be the object, or a view of it. */
    boolean isReachedAs(Class<?> declared) {
        return declared.isInstance(value) || (isContainer() && isView(declared));
    }

    /** Whether a value of this type can be the object, a view of it, or an array or container of the JDK that holds it. */
    boolean mayBeSeenAs(Class<?> declared) {
        return isReachedAs(declared) || declared.isArray() || (declared.isInterface() && Trust.isOfJdk(declared));
    }

    static boolean isView(Class<?> type) {
        for (Class<?> view : VIEWS) {
            if (view.isAssignableFrom(type)) {
                return true;
            }
        }
        return false;
    }
}
