package dev.quorate.core.check;

import java.lang.classfile.CodeElement;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.StoreInstruction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The operand stack and the local variables, during one pass over a method. Where paths join, each value gets a new flow, like a φ
 * function in SSA form, so a later jump back only has to feed that flow.
 */
final class Frames {
    /** @param stack has an element for each slot, so two for a {@code long} */
    private record Frame(Map<Integer, Flow> locals, List<Flow> stack) {
        Frame copy() {
            return new Frame(new LinkedHashMap<>(locals), new ArrayList<>(stack));
        }
    }

    private final Supplier<Flow> flows;
    private final Map<Label, Frame> joins = new HashMap<>();
    private final List<ExceptionCatch> handlers = new ArrayList<>();
    private final List<ExceptionCatch> activeHandlers = new ArrayList<>();

    /** The slots that are assigned more than once. The others need no φ. */
    private final Set<Integer> reassigned = new HashSet<>();

    private final Map<Integer, Flow> constants = new HashMap<>();
    private Frame frame = new Frame(new LinkedHashMap<>(), new ArrayList<>());
    private boolean fallsThrough = true;

    /** @param parameters by their slots */
    Frames(List<CodeElement> code, Map<Integer, Flow> parameters, Supplier<Flow> flows) {
        this.flows = flows;
        Set<Integer> assigned = new HashSet<>(parameters.keySet());
        for (CodeElement element : code) {
            if (element instanceof StoreInstruction store && !assigned.add(store.slot())) {
                reassigned.add(store.slot());
            } else if (element instanceof ExceptionCatch handler) {
                handlers.add(handler);
            }
        }
        parameters.forEach(this::store);
    }

    void push(TypeKind kind, Flow value) {
        for (int i = 0; i < kind.slotSize(); i++) {
            frame.stack.add(value);
        }
    }

    Flow pop(TypeKind kind) {
        return popSlots(kind.slotSize()).getFirst();
    }

    private List<Flow> popSlots(int count) {
        List<Flow> popped = new ArrayList<>();
        while (popped.size() < count) {
            // The stack is unknown after a label that only a later jump reaches.
            popped.addFirst(frame.stack.isEmpty() ? flows.get() : frame.stack.removeLast());
        }
        return popped;
    }

    void rearrange(Opcode opcode) {
        switch (opcode) {
            case POP -> popSlots(1);
            case POP2 -> popSlots(2);
            case DUP -> duplicate(1, 0);
            case DUP_X1 -> duplicate(1, 1);
            case DUP_X2 -> duplicate(1, 2);
            case DUP2 -> duplicate(2, 0);
            case DUP2_X1 -> duplicate(2, 1);
            case DUP2_X2 -> duplicate(2, 2);
            default -> frame.stack.addAll(popSlots(2).reversed());
        }
    }

    private void duplicate(int slots, int skipped) {
        List<Flow> top = popSlots(slots);
        List<Flow> below = popSlots(skipped);
        List.of(top, below, top).forEach(frame.stack::addAll);
    }

    Flow load(int slot) {
        return (reassigned.contains(slot) ? frame.locals : constants).computeIfAbsent(slot, _ -> flows.get());
    }

    void store(int slot, Flow value) {
        if (reassigned.contains(slot)) {
            frame.locals.put(slot, value);
            activeHandlers.forEach(this::mayThrowTo);
        } else if (constants.putIfAbsent(slot, value) != null) {
            value.into(constants.get(slot));
        }
    }

    void mayJumpTo(Label target) {
        feed(target, frame);
    }

    /** The next instruction does not follow from this one. */
    void endBlock() {
        fallsThrough = false;
    }

    void enter(Label label) {
        if (fallsThrough) {
            mayJumpTo(label);
        }
        fallsThrough = true;
        frame = joins.computeIfAbsent(label, _ -> newJoin(0)).copy();
        activeHandlers.removeIf(handler -> handler.tryEnd().equals(label));
        for (ExceptionCatch handler : handlers) {
            if (handler.tryStart().equals(label)) {
                activeHandlers.add(handler);
                mayThrowTo(handler);
            }
        }
    }

    private void mayThrowTo(ExceptionCatch handler) {
        feed(handler.handler(), new Frame(frame.locals, List.of(flows.get())));
    }

    private void feed(Label label, Frame from) {
        Frame join = joins.computeIfAbsent(label, _ -> newJoin(from.stack.size()));
        from.locals.forEach((slot, value) -> value.into(join.locals.get(slot)));
        for (int i = 0; i < Math.min(from.stack.size(), join.stack.size()); i++) {
            from.stack.get(i).into(join.stack.get(i));
        }
    }

    private Frame newJoin(int height) {
        Frame join = new Frame(new LinkedHashMap<>(), new ArrayList<>());
        reassigned.forEach(slot -> join.locals.put(slot, flows.get()));
        while (join.stack.size() < height) {
            join.stack.add(flows.get());
        }
        return join;
    }
}
