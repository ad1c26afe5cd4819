package dev.quorate.objects.codec;

import dev.quorate.objects.codec.Container.Order;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * For simulations: imitates another process, in which {@code Set.copyOf}, {@code Map.copyOf} and hash tables iterate in another order.
 * It affects the components of the records that are read. Two elements of a set can always be swapped, others only if they collide.
 */
public final class HashOrders {
    private static final ThreadLocal<Boolean> IS_VARIED = ThreadLocal.withInitial(() -> false);
    /** Spares replicas the lookup. */
    private static volatile boolean isEverVaried;

    private HashOrders() {}

    /** Runs a task on this thread with the other order. */
    public static <T> T varied(Callable<T> task) throws Exception {
        isEverVaried = true;
        IS_VARIED.set(true);
        try {
            return task.call();
        } finally {
            IS_VARIED.remove();
        }
    }

    /** A record that was just made, or an equal one with the other order. */
    static <T> T apply(Constructor<T> constructor, T record) throws ReflectiveOperationException {
        if (!isEverVaried || !IS_VARIED.get()) {
            return record;
        }
        RecordComponent[] declared = record.getClass().getRecordComponents();
        if (declared.length != constructor.getParameterCount()) {
            return record;
        }
        Object[] components = new Object[declared.length];
        boolean isVaried = false;
        for (int i = 0; i < components.length; i++) {
            Object each = Access.open(declared[i].getAccessor()).invoke(record);
            components[i] = each;
            if ((each instanceof Set || each instanceof Map) && Order.of(each) == Order.NONE) {
                components[i] = reordered(each);
                isVaried = true;
            }
        }
        try {
            return isVaried ? constructor.newInstance(components) : record;
        } catch (InvocationTargetException e) {
            return record; // Its constructor changes its argument.
        }
    }

    /** {@code copyOf} returns an immutable argument as it is. A hash table keeps colliding keys in the order of their arrival. */
    private static Object reordered(Object container) {
        List<Object> keys = new ArrayList<>(Trees.keys(container));
        Object forward = build(container, keys);
        boolean differs = !new ArrayList<Object>(Trees.keys(forward)).equals(keys);
        Collections.reverse(keys);
        return differs ? forward : build(container, keys);
    }

    private static Object build(Object container, List<Object> keys) {
        boolean isImmutable = container.getClass().getName().startsWith("java.util.ImmutableCollections$");
        if (!(container instanceof Map<?, ?> map)) {
            return isImmutable ? Set.of(keys.toArray()) : new LinkedHashSet<>(keys);
        }
        Map<Object, Object> listed = new LinkedHashMap<>();
        keys.forEach(key -> listed.put(key, map.get(key)));
        return isImmutable ? Map.copyOf(listed) : listed;
    }
}
