package dev.quorate.core.check;

import static java.lang.classfile.TypeKind.INT;
import static java.lang.classfile.TypeKind.REFERENCE;

import dev.quorate.core.check.Referent.Text;
import dev.quorate.core.check.Routine.Site;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewPrimitiveArrayInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Passes once over a method's instructions, and connects their flows. */
final class MethodWalk {
    private final Search search;
    private final Routine routine;
    private final List<CodeElement> instructions;
    private final Frames frames;

    private Site site;

    MethodWalk(Search search, Routine routine) {
        this.search = search;
        this.routine = routine;
        this.site = new Site(routine, -1);
        this.instructions = routine.code.instructions();
        this.frames = new Frames(instructions, parametersBySlot(), search::newFlow);
    }

    private Map<Integer, Flow> parametersBySlot() {
        List<ClassDesc> types =
                new ArrayList<>(routine.code.model().methodTypeSymbol().parameterList());
        if (!routine.code.is(AccessFlag.STATIC)) {
            types.addFirst(
                    routine.code.model().parent().orElseThrow().thisClass().asSymbol());
        }
        Map<Integer, Flow> slots = new LinkedHashMap<>();
        for (int i = 0, slot = 0;
                i < types.size();
                slot += TypeKind.from(types.get(i++)).slotSize()) {
            slots.put(slot, typed(routine.parameters.get(i), types.get(i)));
        }
        return slots;
    }

    void run() {
        instructions.forEach(this::step);
    }

    private void step(CodeElement element) {
        switch (element) {
            case LineNumber number -> site = new Site(routine, number.line());
            case LabelTarget target -> frames.enter(target.label());
            case LoadInstruction load -> frames.push(load.typeKind(), frames.load(load.slot()));
            case StoreInstruction store -> frames.store(store.slot(), frames.pop(store.typeKind()));
            case StackInstruction stack -> frames.rearrange(stack.opcode());
            case ConstantInstruction constant -> onConstant(constant);
            case OperatorInstruction operator -> onOperator(operator);
            case ConvertInstruction convert -> compute(convert.toType(), List.of(frames.pop(convert.fromType())));
            case TypeCheckInstruction check -> onTypeCheck(check);
            case FieldInstruction field -> onField(field);
            case ArrayLoadInstruction load -> onArrayLoad(load.typeKind());
            case ArrayStoreInstruction store -> onArrayStore(store.typeKind());
            case NewPrimitiveArrayInstruction _, NewReferenceArrayInstruction _ -> onNewArray(1);
            case NewMultiArrayInstruction array -> onNewArray(array.dimensions());
            case NewObjectInstruction object -> onNewObject(object.className().asSymbol());
            case InvokeInstruction call -> onCall(call);
            case InvokeDynamicInstruction call -> onDynamicCall(call);
            case BranchInstruction branch -> onBranch(branch);
            case TableSwitchInstruction table -> onSwitch(table.cases(), table.defaultTarget());
            case LookupSwitchInstruction lookup -> onSwitch(lookup.cases(), lookup.defaultTarget());
            case ReturnInstruction exit -> onReturn(exit.typeKind());
            case ThrowInstruction _ -> {
                frames.pop(REFERENCE).markAsMattering();
                frames.endBlock();
            }
            case MonitorInstruction _ -> frames.pop(REFERENCE);
            default -> {}
        }
    }

    // --- values

    private void push(ClassDesc type, Flow value) {
        frames.push(TypeKind.from(type), typed(value, type));
    }

    /** The JDK calls {@code toString} when it turns a value into text. */
    private Flow typed(Flow value, ClassDesc type) {
        String name = type.descriptorString();
        if (type.isClassOrInterface() && (!name.startsWith("Ljava/") || name.equals(Date.class.descriptorString()))) {
            Site here = site;
            value.when(Flow.Use.BECOMES_TEXT, () -> load(type).ifPresent(of -> search.calls.toText(here, of, value)));
        }
        return value;
    }

    private Optional<Class<?>> load(ClassDesc type) {
        return Classes.load(type, routine.code.owner());
    }

    private Flow compute(TypeKind kind, List<Flow> operands) {
        Flow value = search.newFlow();
        value.computeFrom(operands);
        frames.push(kind, value);
        return value;
    }

    private void onConstant(ConstantInstruction constant) {
        Flow value = search.newFlow();
        if (constant.constantValue() instanceof String text) {
            value.referents.add(new Text(text));
        }
        frames.push(constant.typeKind(), value);
    }

    private void onOperator(OperatorInstruction operator) {
        TypeKind kind = operator.typeKind();
        switch (operator.opcode()) {
            case ARRAYLENGTH, INEG, LNEG, FNEG, DNEG -> compute(kind, List.of(frames.pop(kind)));
            case LSHL, LSHR, LUSHR -> compute(kind, List.of(frames.pop(INT), frames.pop(kind)));
            case LCMP, FCMPL, FCMPG, DCMPL, DCMPG -> compute(INT, List.of(frames.pop(kind), frames.pop(kind)));
            default -> compute(kind, List.of(frames.pop(kind), frames.pop(kind)));
        }
    }

    private void onTypeCheck(TypeCheckInstruction check) {
        Flow value = frames.pop(REFERENCE);
        if (check.opcode() == Opcode.INSTANCEOF) {
            compute(INT, List.of(value));
            return;
        }
        ClassDesc type = check.type().asSymbol();
        Flow cast = search.newOutsideValue(type);
        cast.computeFrom(List.of(value));
        cast.passTextTo(value);
        value.referents.observe(referent -> {
            if (!(referent instanceof Held held)
                    || load(type).filter(held::mayBeSeenAs).isPresent()) {
                cast.referents.add(referent);
            }
        });
        push(type, cast);
    }

    // --- fields and arrays

    private void onField(FieldInstruction access) {
        Opcode opcode = access.opcode();
        boolean isWrite = opcode == Opcode.PUTFIELD || opcode == Opcode.PUTSTATIC;
        Flow value = isWrite ? frames.pop(TypeKind.from(access.typeSymbol())) : search.newFlow();
        Optional<Flow> object = opcode == Opcode.GETFIELD || opcode == Opcode.PUTFIELD
                ? Optional.of(frames.pop(REFERENCE))
                : Optional.empty();
        String name = access.name().stringValue();
        Optional<Class<?>> owner = load(access.owner().asSymbol());
        if (isWrite) {
            owner.ifPresent(type -> search.fields.write(site, type, name, object, value));
        } else {
            owner.ifPresent(type -> search.fields.read(site, type, name, object, value));
            push(access.typeSymbol(), value);
        }
    }

    private void onNewObject(ClassDesc type) {
        Flow object = search.newFlow();
        object.isNew = true;
        push(type, object);
    }

    private void onNewArray(int dimensions) {
        List<Flow> lengths = new ArrayList<>();
        while (lengths.size() < dimensions) {
            lengths.add(frames.pop(INT));
        }
        compute(REFERENCE, lengths).isNew = true;
    }

    private void onArrayLoad(TypeKind kind) {
        Flow index = frames.pop(INT);
        Flow array = frames.pop(REFERENCE);
        Flow element = compute(kind, List.of(array, index));
        element.readFrom(array.place());
        if (kind == REFERENCE) {
            array.referents.observe(referent -> {
                if (referent instanceof Held held && held.type().isArray()) {
                    search.heap.contents(held).forEach(element.referents::add);
                } else {
                    element.referents.add(referent);
                }
            });
        }
    }

    private void onArrayStore(TypeKind kind) {
        Flow value = frames.pop(kind);
        Flow index = frames.pop(INT);
        Flow array = frames.pop(REFERENCE);
        index.markAsMattering();
        search.putInto(array, value);
        if (array.isNew && kind == REFERENCE) {
            value.sharesUsesOf(array);
        } else {
            value.storeIn(array.place());
            Site here = site;
            array.referents.observe(referent -> {
                if (referent instanceof Held held && held.type().isArray()) {
                    held.change(here);
                }
            });
        }
    }

    // --- calls

    private List<Flow> popArguments(MethodTypeDesc type) {
        List<Flow> arguments = new ArrayList<>();
        for (ClassDesc parameter : type.parameterList().reversed()) {
            arguments.addFirst(frames.pop(TypeKind.from(parameter)));
        }
        return arguments;
    }

    private void onCall(InvokeInstruction invoke) {
        MethodTypeDesc type = invoke.typeSymbol();
        Opcode opcode = invoke.opcode();
        List<Flow> operands = popArguments(type);
        if (opcode != Opcode.INVOKESTATIC) {
            operands.addFirst(frames.pop(REFERENCE));
        }
        Flow result = search.newFlow();
        boolean isVirtual = opcode == Opcode.INVOKEVIRTUAL || opcode == Opcode.INVOKEINTERFACE;
        load(invoke.owner().asSymbol()).ifPresent(owner -> {
            Call call = new Call(site, owner, invoke.name().stringValue(), type, operands, result);
            if (call.isConstructor() && operands.getFirst().isNew) {
                search.calls.create(site, owner);
            }
            search.calls.invoke(call, isVirtual);
        });
        push(type.returnType(), result);
    }

    private void onDynamicCall(InvokeDynamicInstruction call) {
        List<Flow> operands = popArguments(call.typeSymbol());
        Flow result = search.newOutsideValue(call.typeSymbol().returnType());
        if (Lambdas.isLambda(call)) {
            Referent.Closure closure = search.calls.closure(site, routine.code.owner(), call, operands);
            result.referents.add(closure);
            result.whenItMatters(closure.result()::markAsMattering);
        } else {
            // A concatenation, a switch on types, or a method of a record.
            result.computeFrom(operands);
            List<Flow> components = readComponents(call, operands);
            result.whenItMatters(() -> components.forEach(Flow::markAsMattering));
            if (call.name().equalsString("toString")) {
                result.whenItMatters(becomingText(components));
            } else if (call.name().stringValue().startsWith("makeConcat")) {
                result.whenItMatters(becomingText(operands));
            }
        }
        push(call.typeSymbol().returnType(), result);
    }

    private static Runnable becomingText(List<Flow> values) {
        return () -> values.forEach(value -> value.uses.add(Flow.Use.BECOMES_TEXT));
    }

    private List<Flow> readComponents(InvokeDynamicInstruction recordMethod, List<Flow> records) {
        List<Flow> components = new ArrayList<>();
        for (ConstantDesc argument : recordMethod.bootstrapArgs()) {
            if (argument instanceof DirectMethodHandleDesc getter) {
                for (Flow record : records) {
                    Flow component =
                            typed(search.newFlow(), getter.invocationType().returnType());
                    search.fields.read(site, routine.code.owner(), getter.methodName(), Optional.of(record), component);
                    components.add(component);
                }
            }
        }
        return components;
    }

    // --- control

    private void onBranch(BranchInstruction branch) {
        int operands = switch (branch.opcode()) {
            case GOTO, GOTO_W -> 0;
            case IFEQ, IFNE, IFLT, IFGE, IFGT, IFLE, IFNULL, IFNONNULL -> 1;
            default -> 2;
        };
        for (int i = 0; i < operands; i++) {
            frames.pop(INT).markAsMattering();
        }
        frames.mayJumpTo(branch.target());
        if (operands == 0) {
            frames.endBlock();
        }
    }

    private void onSwitch(List<SwitchCase> cases, Label otherwise) {
        frames.pop(INT).markAsMattering();
        cases.forEach(each -> frames.mayJumpTo(each.target()));
        frames.mayJumpTo(otherwise);
        frames.endBlock();
    }

    private void onReturn(TypeKind kind) {
        if (kind != TypeKind.VOID) {
            Flow value = frames.pop(kind);
            if (routine.parameters.contains(value)) {
                routine.returnedParameters.add(routine.parameters.indexOf(value));
            } else {
                value.into(routine.result);
            }
        }
        frames.endBlock();
    }
}
