package dev.quorate.core.check;

import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the code of a lambda that the service holds. Its class has no class file, and shows only the class that created it, its
 * interface, and the types that it captures.
 */
final class Lambdas {
    static final String MARK = "$$Lambda";

    /** The instruction that may have created a lambda. */
    record Source(Class<?> host, InvokeDynamicInstruction instruction) {}

    private final Classes classes;

    Lambdas(Classes classes) {
        this.classes = classes;
    }

    static boolean isLambda(InvokeDynamicInstruction call) {
        return call.bootstrapMethod().owner().displayName().equals("LambdaMetafactory");
    }

    /** The sources that fit best. For a lambda of the JDK, such as a composed comparator, these are the lambdas that it may wrap. */
    List<Source> sourcesOf(Held lambda) {
        List<Source> stored = lambda.origin.map(this::storedIn).orElse(List.of());
        if (classes.isTrusted(lambda.type())) {
            return stored;
        }
        String name = lambda.type().getName();
        Optional<Class<?>> host = Classes.load(ClassDesc.of(name.substring(0, name.lastIndexOf(MARK))), lambda.type());
        List<Source> nearHolder = new ArrayList<>();
        List<Source> all = new ArrayList<>();
        for (Code method : host.map(classes::methods).orElse(List.of())) {
            List<Source> created = createdIn(method.owner(), method.instructions());
            all.addAll(created);
            if (!created.isEmpty()
                    && lambda.origin.filter(field -> callsHolder(method, field)).isPresent()) {
                nearHolder.addAll(created);
            }
        }
        MethodTypeDesc factory = factoryType(lambda.type());
        for (List<Source> sources : List.of(stored, nearHolder, all)) {
            List<Source> fitting = sources.stream()
                    .filter(source -> host.equals(Optional.of(source.host()))
                            && source.instruction().typeSymbol().equals(factory))
                    .toList();
            if (!fitting.isEmpty()) {
                return fitting;
            }
        }
        return List.of();
    }

    private MethodTypeDesc factoryType(Class<?> lambda) {
        return MethodTypeDesc.of(
                describe(lambda.getInterfaces()[0]),
                captures(lambda).stream()
                        .map(field -> describe(field.getType()))
                        .toList());
    }

    /** In the order of the captured values. */
    List<Field> captures(Class<?> lambda) {
        return classes.fields(lambda).stream()
                .filter(field -> field.getDeclaringClass().equals(lambda))
                .toList();
    }

    private static ClassDesc describe(Class<?> type) {
        return ClassDesc.ofDescriptor(type.descriptorString());
    }

    /** The lambdas in the statements that assign a field. */
    private List<Source> storedIn(Field field) {
        Class<?> owner = field.getDeclaringClass();
        List<Source> sources = new ArrayList<>();
        for (Code method : classes.methods(owner)) {
            List<CodeElement> statement = new ArrayList<>();
            for (CodeElement instruction : method.instructions()) {
                statement.add(instruction);
                if (instruction instanceof FieldInstruction access
                        && (access.opcode() == Opcode.PUTFIELD || access.opcode() == Opcode.PUTSTATIC)) {
                    if (access.name().equalsString(field.getName())) {
                        sources.addAll(createdIn(owner, statement));
                    }
                    statement.clear();
                }
            }
        }
        return sources;
    }

    private static List<Source> createdIn(Class<?> host, List<CodeElement> instructions) {
        List<Source> sources = new ArrayList<>();
        for (CodeElement instruction : instructions) {
            if (instruction instanceof InvokeDynamicInstruction call && isLambda(call)) {
                sources.add(new Source(host, call));
            }
        }
        return sources;
    }

    /** Whether a method constructs the class that has the field, or passes something to one of its static factories. */
    private static boolean callsHolder(Code method, Field field) {
        ClassDesc holder = describe(field.getDeclaringClass());
        for (CodeElement instruction : method.instructions()) {
            if (instruction instanceof InvokeInstruction call
                    && call.opcode() != Opcode.INVOKEVIRTUAL
                    && call.owner().asSymbol().equals(holder)) {
                return true;
            }
        }
        return false;
    }
}
