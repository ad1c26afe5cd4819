package dev.quorate.objects.plain;

import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Container;
import dev.quorate.objects.codec.Container.Order;
import dev.quorate.objects.plain.StateField.Filling;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.regex.Pattern;

/** Judges the collection or map in a plain field by its class. */
final class ContainerClasses {
    private static final Set<Class<?>> SIMPLE = Set.of(
            ArrayList.class,
            LinkedList.class,
            ArrayDeque.class,
            LinkedHashMap.class,
            LinkedHashSet.class,
            EnumMap.class,
            TreeMap.class,
            TreeSet.class);

    /** The JDK's other nested classes are views, or cannot be filled. */
    private static final Pattern FILLABLE =
            Pattern.compile("java\\.util\\.(Arrays\\$ArrayList|Collections\\$(Empty|Synchronized|Checked).*)");

    private ContainerClasses() {}

    /** Whether it is known to hold exactly what it is filled with, and to run no comparator meanwhile. */
    static boolean isSimple(Object container) {
        return SIMPLE.contains(container.getClass())
                || container instanceof EnumSet
                || Container.OfCollection.hasFixedSize(container);
    }

    static Filling filling(Object container) {
        if (isSimple(container)) {
            return Filling.SIMPLE;
        }
        boolean compares = container instanceof PriorityQueue
                || container instanceof PriorityBlockingQueue
                || (container instanceof ConcurrentSkipListMap<?, ?> map && map.comparator() != null)
                || (container instanceof ConcurrentSkipListSet<?> set && set.comparator() != null);
        return compares ? Filling.COMPARING : Filling.OTHER;
    }

    /** @throws UnfitException if its order may differ between machines */
    static void requireOrder(Object container) {
        if (Order.of(container) == Order.NONE) {
            throw new UnfitException("a " + container.getClass().getSimpleName()
                    + ", whose order may differ between machines: use a class with Tree or Linked in its name");
        }
    }

    /** @throws UnfitException if filling another one of its class with the same elements does not give one that behaves alike */
    static void requireRestorable(Object container) {
        Class<?> type = container.getClass();
        if (isUnmodifiable(container)) {
            throw new UnfitException("unmodifiable, so its mutable elements cannot be restored: use an"
                    + " ArrayList or a TreeMap, or make it transient if it is a view of another field");
        } else if (Order.ofClass(container) == Order.NONE
                || (isJdk(type)
                        && type.getEnclosingClass() != null
                        && !FILLABLE.matcher(type.getName()).matches())) {
            throw new UnfitException(
                    "a view, or a collection that a restore cannot refill: use an independent collection, such"
                            + " as an ArrayList or a TreeMap, and make views where they are used");
        } else if (container instanceof DelayQueue) {
            throw new UnfitException(
                    "a DelayQueue, which reads the machine's clock: use a PriorityQueue and Agreed.time()");
        }
        for (; !isJdk(type); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (isState(field)) {
                    throw new UnfitException(
                            "its class has the field " + field.getName()
                                    + ", which would not be replicated: move that field to the object, and use a JDK collection");
                }
            }
        }
    }

    /** Whether a collection or map is one like {@code List.of()}, to which nothing can be added. */
    static boolean isUnmodifiable(Object container) {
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

    private static boolean isJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    private static boolean isState(Field field) {
        int modifiers = field.getModifiers();
        boolean isConstant =
                Modifier.isFinal(modifiers) && (field.getType().isPrimitive() || field.getType() == String.class);
        return !isConstant && !field.isSynthetic() && !Modifier.isStatic(modifiers) && !Modifier.isTransient(modifiers);
    }
}
