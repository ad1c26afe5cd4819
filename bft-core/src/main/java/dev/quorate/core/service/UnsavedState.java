package dev.quorate.core.service;

import dev.quorate.core.ConfigException;
import dev.quorate.core.MapService;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.core.wrapper.ServiceWrapper;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds mutable collections and counters in fields that no snapshot holds, so that a restart would lose acknowledged writes: the
 * static fields of a service's class and its supertypes, and the instance fields of a service that saves none. It sees neither what an unmodifiable view shows, nor into other classes than records.
 */
public final class UnsavedState {
    /** Some of the JDK's unmodifiable containers accept an {@code addAll} of nothing. */
    private static final Pattern CONSTANT_CONTAINERS =
            Pattern.compile("java\\.util\\.(AbstractMap\\$|Collections\\$(Empty|Singleton|Copies)).*");

    /** The JDK's atomic classes, without the field updaters, which hold no value. */
    private static final Pattern ATOMICS = Pattern.compile("java\\.util\\.concurrent\\.atomic\\.(?!.*Updater).*");

    private static final Set<String> SAVING_METHODS = Set.of("freezeFields", "freeze", "snapshot");

    private UnsavedState() {}

    /**
     * Checks a byte-level service and those that it wraps. Its other variables may be settings or loggers, so they pass.
     *
     * @throws ConfigException naming each such field, and the remedy
     */
    public static void requireNone(ReplicatedService service) {
        List<String> mistakes = new ArrayList<>(mistakes(service.getClass(), UnsavedState::isCounterOrContainer));
        fieldsOf(service.getClass())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .forEach(field ->
                        instanceMistake(field, service).ifPresent(mistake -> mistakes.add(nameOf(field) + mistake)));
        if (!mistakes.isEmpty()) {
            throw new ConfigException(String.join("\n", mistakes));
        } else if (service instanceof ServiceWrapper wrapper) {
            requireNone(wrapper.wrapped());
        }
    }

    /** Names each such field of a replicated object, and each static field that is not final, with the remedy. */
    public static List<String> mistakes(Class<?> type) {
        return mistakes(type, any -> true);
    }

    private static List<String> mistakes(Class<?> type, Predicate<Class<?>> mustBeFinal) {
        return fieldsOf(type)
                .filter(field -> Modifier.isStatic(field.getModifiers()))
                .flatMap(field -> mistake(field, mustBeFinal)
                        .map(mistake -> nameOf(field) + ": static, so it would not be replicated" + mistake)
                        .stream())
                .toList();
    }

    private static Optional<String> instanceMistake(Field field, ReplicatedService service) {
        Object value = valueOf(field, service);
        if (value instanceof ReplicatedService inner
                && inner.timerSource().isPresent()
                && service.timerSource().isEmpty()) {
            return Optional.of(" has timers, which would never fire: forward timerSource() to it");
        }
        boolean isVariable = !Modifier.isFinal(field.getModifiers()) && isCounterOrContainer(field.getType());
        return savesNoFields(service)
                        && !Modifier.isTransient(field.getModifiers())
                        && (isVariable || mutablePart(value).isPresent())
                ? Optional.of(
                        " is mutable, and a restart would lose it: keep state in the map, make a setting final and unmodifiable,"
                                + " and mark a cache or a metric transient")
                : Optional.empty();
    }

    private static boolean savesNoFields(ReplicatedService service) {
        return service instanceof ForwardingService
                || (service instanceof MapService
                        && Stream.<Class<?>>iterate(
                                        service.getClass(), type -> type != MapService.class, Class::getSuperclass)
                                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                                .noneMatch(method -> SAVING_METHODS.contains(method.getName())));
    }

    private static Stream<Field> fieldsOf(Class<?> type) {
        return withSupertypes(type)
                .distinct()
                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                .filter(field -> !isGenerated(field));
    }

    private static String nameOf(Field field) {
        return field.getDeclaringClass().getSimpleName() + "." + field.getName();
    }

    private static Stream<Class<?>> withSupertypes(Class<?> type) {
        if (type == null || type.getName().startsWith("java.")) {
            return Stream.empty();
        }
        Stream<Class<?>> parents = Stream.concat(Stream.of(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(UnsavedState::withSupertypes));
    }

    /** Compilers, coverage agents and proxy libraries add fields, and not all mark them as synthetic. */
    private static boolean isGenerated(Field field) {
        return field.isSynthetic() || field.getName().contains("$");
    }

    private static boolean isCounterOrContainer(Class<?> type) {
        return (type.isPrimitive() && type != boolean.class)
                || type.isArray()
                || Stream.of(Number.class, Collection.class, Map.class).anyMatch(kind -> kind.isAssignableFrom(type));
    }

    private static Optional<String> mistake(Field field, Predicate<Class<?>> mustBeFinal) {
        if (!Modifier.isFinal(field.getModifiers()) && mustBeFinal.test(field.getType())) {
            return Optional.of(": make it final, or an instance field");
        }
        return mutablePart(valueOf(field, null))
                .map(part -> ", but it holds a mutable " + part.getClass().getTypeName()
                        + ": keep state in an instance field, make a constant with List.of, Set.copyOf or Map.copyOf,"
                        + " and move metrics to another class");
    }

    private static Optional<Object> mutablePart(Object value) {
        return mutablePart(value, Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    private static Optional<Object> mutablePart(Object value, Set<Object> seen) {
        if (value == null || !seen.add(value)) {
            return Optional.empty();
        } else if (isMutable(value)) {
            return Optional.of(value);
        }
        return parts(value).flatMap(part -> mutablePart(part, seen).stream()).findFirst();
    }

    private static boolean isMutable(Object value) {
        if (value instanceof Collection || value instanceof Map) {
            return !isUnmodifiable(value)
                    && !CONSTANT_CONTAINERS.matcher(value.getClass().getName()).matches();
        } else if (value.getClass().isArray()) {
            // Services use these two as they use strings, and Java has no constant form of them.
            return Array.getLength(value) > 0 && !(value instanceof byte[] || value instanceof char[]);
        }
        return ATOMICS.matcher(value.getClass().getName()).matches()
                || value instanceof StringBuilder
                || value instanceof StringBuffer
                || value instanceof BitSet
                || value instanceof Semaphore
                || value instanceof CountDownLatch
                || value instanceof Phaser
                // A seeded generator counts its draws. A prediction may need secure random numbers.
                || (value instanceof RandomGenerator && !(value instanceof SecureRandom));
    }

    /** Whether a collection or map is one like {@code List.of()}, to which nothing can be added. */
    public static boolean isUnmodifiable(Object container) {
        try {
            if (container instanceof Map<?, ?> map) {
                map.putAll(Map.of());
            } else {
                ((Collection<?>) container).addAll(List.of());
            }
            return false;
        } catch (UnsupportedOperationException e) {
            return true;
        }
    }

    static Stream<?> parts(Object value) {
        return switch (value) {
            case Collection<?> collection -> collection.stream();
            case Map<?, ?> map -> Stream.concat(map.keySet().stream(), map.values().stream());
            case Optional<?> optional -> optional.stream();
            case Record _ ->
                Stream.of(value.getClass().getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .map(field -> valueOf(field, value));
            case null, default -> Stream.empty();
        };
    }

    /** Null if the field's module is closed to reflection. */
    static Object valueOf(Field field, Object owner) {
        try {
            return field.trySetAccessible() ? field.get(owner) : null;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was opened", e);
        }
    }
}
