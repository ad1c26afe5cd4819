package dev.quorate.simulatedapp.planted;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Walks an object graph, and counts the elements of the collections and arrays under each field of the core's classes. */
final class HeapCensus {
    private record Reference(String field, Object target) {}

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Reference> open = new ArrayDeque<>();
    private final Map<String, Integer> sizes = new TreeMap<>();

    private HeapCensus() {}

    /** The keys have the form {@code Class.field}. Each value is the sum over all instances of the class. */
    static Map<String, Integer> of(Object root) {
        HeapCensus census = new HeapCensus();
        census.reach("root", root);
        while (!census.open.isEmpty()) {
            Reference next = census.open.remove();
            census.visit(next.field(), next.target());
        }
        return census.sizes;
    }

    private void reach(String field, Object target) {
        if (target != null && seen.add(target)) {
            open.add(new Reference(field, target));
        }
    }

    private void visit(String field, Object target) {
        switch (target) {
            case Map<?, ?> map -> {
                map.keySet().forEach(key -> reach(field, key));
                count(field, map.values());
            }
            case Collection<?> elements -> count(field, elements);
            case Object[] elements -> count(field, Arrays.asList(elements));
            case Optional<?> optional -> reach(field, optional.orElse(null));
            default -> {
                for (Class<?> type = target.getClass();
                        type.getName().startsWith("dev.quorate.core.");
                        type = type.getSuperclass()) {
                    visitFields(type, target);
                }
            }
        }
    }

    private void count(String field, Collection<?> elements) {
        sizes.merge(field, elements.size(), Integer::sum);
        elements.forEach(element -> reach(field, element));
    }

    private void visitFields(Class<?> type, Object target) {
        for (Field field : type.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                field.setAccessible(true);
                try {
                    reach(type.getSimpleName() + "." + field.getName(), field.get(target));
                } catch (IllegalAccessException e) {
                    throw new LinkageError("cannot read " + field, e);
                }
            }
        }
    }
}
