package dev.quorate.objects.tools.legacy;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The replicated object behind {@link Counters}. Once its data has moved, it forwards all calls to its successor. */
public final class CounterBook implements Counters {
    private final SortedMap<String, Long> counters = new TreeMap<>();
    private final transient Successor successor;

    public CounterBook(Successor successor) {
        this.successor = successor;
    }

    @Override
    public long add(String name, long amount) {
        if (forwards()) {
            return successor.add(name, amount);
        }
        long sum = sum(get(name), amount);
        set(name, sum);
        return sum;
    }

    /** As {@link Math#addExact}, whose message depends on the JIT compiler and so must not be part of a result. */
    public static long sum(long value, long amount) {
        long sum = value + amount;
        if (((value ^ sum) & (amount ^ sum)) < 0) {
            throw new Overflow();
        }
        return sum;
    }

    /** The messages of the JDK's own exceptions are left out of results, and logged calls had this one. */
    private static final class Overflow extends ArithmeticException {
        private static final long serialVersionUID = 1;

        private Overflow() {
            super("long overflow");
        }
    }

    @Override
    public long get(String name) {
        return forwards() ? successor.get(name) : counters.getOrDefault(name, 0L);
    }

    @Override
    public boolean compareAndSet(String name, long expected, long value) {
        if (forwards()) {
            return successor.compareAndSet(name, expected, value);
        } else if (get(name) != expected) {
            return false;
        }
        set(name, value);
        return true;
    }

    private boolean forwards() {
        if (counters.isEmpty()) {
            return !successor.isOpen();
        }
        successor.requireOpen();
        return false;
    }

    private void set(String name, long value) {
        if (value == 0) {
            counters.remove(name);
        } else {
            counters.put(name, value);
        }
    }

    @Override
    public boolean move() {
        successor.begin(0).drain(counters, (name, value) -> {
            successor.counter(name, value);
            return Optional.empty();
        });
        return successor.end(Counters.class, counters.isEmpty());
    }
}
