package dev.quorate.core.service;

import dev.quorate.core.KeyedCalls;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.crypto.Bytes;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Recognises objects that cannot change, so that a watch rule which reaches nothing else depends on the map alone. */
public final class Constants {
    /** How many references are followed. The limit also ends the search in a cycle. */
    private static final int MAX_DEPTH = 8;

    /** These are immutable, or keep their state in the map. */
    private static final List<Class<?>> KNOWN = List.of(
            String.class, Boolean.class, Integer.class, Long.class, Bytes.class, KeyedCalls.class, MapTimers.class);

    private Constants() {}

    /** Whether an object reaches only final fields, apart from those of a superclass. If in doubt, it does not. */
    public static boolean isConstant(Object object, Class<?> superclass) {
        return hasConstantFields(object, superclass, MAX_DEPTH);
    }

    private static boolean isConstant(Object value, int depth) {
        if (value == null || value instanceof Enum || KNOWN.contains(value.getClass())) {
            return true;
        } else if (value.getClass().getName().matches("java\\.util\\.ImmutableCollections\\$(List|Set|Map)(1|12|N)")) {
            Stream<?> parts = value instanceof Map<?, ?> map
                    ? Stream.concat(map.keySet().stream(), map.values().stream())
                    : ((Collection<?>) value).stream();
            return depth > 0 && parts.allMatch(part -> isConstant(part, depth - 1));
        }
        return depth > 0 && !value.getClass().isArray() && hasConstantFields(value, Object.class, depth - 1);
    }

    private static boolean hasConstantFields(Object object, Class<?> superclass, int depth) {
        for (Class<?> type = object.getClass(); !type.equals(superclass); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !isConstantField(field, object, depth)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean isConstantField(Field field, Object owner, int depth) {
        try {
            return Modifier.isFinal(field.getModifiers())
                    && (field.getType().isPrimitive()
                            || (field.trySetAccessible() && isConstant(field.get(owner), depth)));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was opened", e);
        }
    }
}
