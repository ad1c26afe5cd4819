package dev.quorate.core.check;

import java.util.List;
import java.util.Queue;

/** A value in the code: an instruction's result, a parameter, a variable or a field. */
final class Flow {
    /** How many operations may lie between the read and the write of a counter. */
    private static final int COUNTER_DEPTH = 5;

    enum Use {
        /** It can change a result or the state. A value that is only logged or counted cannot. */
        MATTERS,
        /** Its {@code toString} matters. */
        BECOMES_TEXT
    }

    final Facts<Referent> referents;
    final Facts<Use> uses;

    /** Whether this method has just created the array or object, so that what is put into it matters only if it does. */
    boolean isNew;

    private List<Flow> operands = List.of();
    /** The field or container from which it was read; otherwise this value itself. */
    private Object place = this;

    Flow(Queue<Runnable> agenda) {
        referents = new Facts<>(agenda);
        uses = new Facts<>(agenda);
    }

    /** The other value may be this one. */
    void into(Flow other) {
        referents.observe(other.referents::add);
        sharesUsesOf(other);
    }

    void sharesUsesOf(Flow other) {
        other.uses.observe(uses::add);
    }

    /** The values are operands of a pure function, so they matter only if this one does. */
    void computeFrom(List<Flow> values) {
        operands = values;
        whenItMatters(() -> values.forEach(Flow::markAsMattering));
    }

    void markAsMattering() {
        uses.add(Use.MATTERS);
    }

    boolean matters() {
        return uses.known().contains(Use.MATTERS);
    }

    void whenItMatters(Runnable action) {
        when(Use.MATTERS, action);
    }

    void when(Use wanted, Runnable action) {
        uses.observe(use -> {
            if (use == wanted) {
                action.run();
            }
        });
    }

    /** The text of a container includes that of its elements. */
    void passTextTo(Flow element) {
        when(Use.BECOMES_TEXT, () -> element.uses.add(Use.BECOMES_TEXT));
    }

    Object place() {
        return place;
    }

    void readFrom(Object source) {
        place = source;
    }

    /** Whether it is computed from the old value of a field or an array, as in {@code calls++}. */
    boolean updates(Object target) {
        return updates(target, COUNTER_DEPTH);
    }

    private boolean updates(Object target, int depth) {
        return target.equals(place)
                || (depth > 0 && operands.stream().anyMatch(operand -> operand.updates(target, depth - 1)));
    }

    /** A stored value matters, but updating a counter does not make its old value matter. */
    void storeIn(Object target) {
        if (!updates(target)) {
            markAsMattering();
        } else if (target.equals(place)) {
            operands.stream().skip(1).forEach(Flow::markAsMattering); // The key or index.
        } else {
            operands.forEach(operand -> operand.storeIn(target));
        }
    }
}
