package dev.quorate.objects.codec;

import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.reflect.RecordComponent;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds out whether a record <i>keeps</i> its components: each accessor returns its field, and the canonical constructor always sets that
 * to its parameter, which it may pass through {@code requireNonNull} or {@code copyOf}. Whatever else the constructor does can then
 * only refuse a value. No verdict depends on the answer, but only the work that a verdict takes.
 */
final class RecordCode {
    private static final Set<Class<?>> COPIED = Set.of(List.class, Set.class, Map.class);

    private static final ClassValue<Fidelity> KNOWN = new ClassValue<>() {
        @Override
        protected Fidelity computeValue(Class<?> record) {
            return record.getClassLoader() == null ? Fidelity.UNKNOWN : new RecordCode(record).fidelity();
        }
    };

    private final Class<?> record;
    private final List<CodeElement> constructor;

    /** By the local variables of their parameters. */
    private final NavigableMap<Integer, RecordComponent> components = new TreeMap<>();

    private RecordCode(Class<?> record) {
        this.record = record;
        this.constructor = codeOf(MethodCode.of(PlainConstructors.canonical(record)));
        int slot = 1;
        for (RecordComponent component : record.getRecordComponents()) {
            components.put(slot, component);
            slot += TypeKind.from(component.getType()).slotSize();
        }
    }

    /** That of a record whose components are exact and unmodifiable. */
    static Fidelity fidelityOf(Class<?> record) {
        return KNOWN.get(record);
    }

    private List<CodeElement> codeOf(MethodCode method) {
        return method.read(record.getClassLoader()).stream()
                .filter(element -> element instanceof Instruction
                        || element instanceof LabelTarget
                        || element instanceof ExceptionCatch)
                .toList();
    }

    private Fidelity fidelity() {
        if (constructor.isEmpty() || !components.values().stream().allMatch(this::isReturned) || !setsParameters()) {
            return Fidelity.UNKNOWN;
        }
        return constructor.stream().allMatch(RecordCode::isImplicit) ? Fidelity.EXACT : Fidelity.IF_READ;
    }

    private boolean isReturned(RecordComponent component) {
        List<CodeElement> code = codeOf(MethodCode.of(component.getAccessor()));
        return code.size() == 3
                && code.get(0) instanceof LoadInstruction
                && code.get(1) instanceof FieldInstruction get
                && get.name().equalsString(component.getName())
                && code.get(2) instanceof ReturnInstruction;
    }

    /** Whether a constructor that the compiler writes has such instructions. */
    private static boolean isImplicit(CodeElement instruction) {
        return instruction instanceof LoadInstruction
                || instruction instanceof ReturnInstruction
                || (instruction instanceof FieldInstruction set && set.opcode() == Opcode.PUTFIELD)
                || (instruction instanceof InvokeInstruction call
                        && call.owner().name().equalsString("java/lang/Record"));
    }

    /** Whether each field and parameter is assigned only its own parameter, by an instruction that no jump skips. */
    private boolean setsParameters() {
        Set<Label> targets = new HashSet<>();
        Set<Label> passed = new HashSet<>();
        for (int at = 0; at < constructor.size(); at++) {
            if (constructor.get(at) instanceof BranchInstruction jump) {
                targets.add(jump.target());
            } else if (constructor.get(at) instanceof LabelTarget target) {
                passed.add(target.label());
            } else if (!isHarmless(at, passed.containsAll(targets))) {
                return false;
            }
        }
        return true;
    }

    private boolean isHarmless(int at, boolean alwaysRuns) {
        return switch (constructor.get(at)) {
            case StoreInstruction store ->
                !components.containsKey(store.slot()) || (alwaysRuns && source(at) == store.slot());
            case FieldInstruction set -> set.opcode() != Opcode.PUTFIELD || (alwaysRuns && isOf(source(at), set));
            case IncrementInstruction step -> !components.containsKey(step.slot());
            case TableSwitchInstruction _, LookupSwitchInstruction _, ExceptionCatch _ -> false;
            default -> true;
        };
    }

    private boolean isOf(int slot, FieldInstruction field) {
        return components.containsKey(slot)
                && field.name().equalsString(components.get(slot).getName());
    }

    /** The parameter that is on top of the stack before an instruction; 0 if that is not known. */
    private int source(int at) {
        return switch (constructor.get(at - 1)) {
            case LoadInstruction load -> components.containsKey(load.slot()) ? load.slot() : 0;
            case TypeCheckInstruction cast when cast.opcode() == Opcode.CHECKCAST -> source(at - 1);
            case InvokeInstruction call ->
                resultOf(MethodCode.of(call.method()), call.typeSymbol().parameterCount(), at - 1);
            default -> 0;
        };
    }

    private int resultOf(MethodCode method, int parameters, int at) {
        if (method.owner().equals("java/util/Objects") && method.name().equals("requireNonNull")) {
            boolean hasText = constructor.get(at - 1) instanceof ConstantInstruction;
            return parameters == 1 || hasText ? source(at + 1 - parameters) : 0;
        }
        int slot = method.name().equals("copyOf") ? source(at) : 0;
        Class<?> type = slot == 0 ? void.class : components.get(slot).getType();
        return COPIED.contains(type) && method.owner().equals(MethodCode.internalName(type)) ? slot : 0;
    }
}
