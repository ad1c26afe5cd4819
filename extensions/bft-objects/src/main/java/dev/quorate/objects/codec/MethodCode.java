package dev.quorate.objects.codec;

import dev.quorate.core.check.ClassFiles;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/** A method or a constructor, as class files name it. */
record MethodCode(String owner, String name, String descriptor) {
    static MethodCode of(MemberRefEntry member) {
        return new MethodCode(
                member.owner().asInternalName(),
                member.name().stringValue(),
                member.type().stringValue());
    }

    static MethodCode of(Method method) {
        return of(method.getDeclaringClass(), method.getName(), method.getReturnType(), method.getParameterTypes());
    }

    private static MethodCode of(Class<?> owner, String name, Class<?> result, Class<?>[] parameters) {
        return new MethodCode(
                internalName(owner),
                name,
                MethodType.methodType(result, parameters).descriptorString());
    }

    static MethodCode of(Constructor<?> constructor) {
        return of(constructor.getDeclaringClass(), "<init>", void.class, constructor.getParameterTypes());
    }

    static String internalName(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    boolean isInJdk() {
        return owner.startsWith("java/");
    }

    String simpleName() {
        return owner.replaceAll(".*[/$]", "") + "." + name;
    }

    /** Reads the instructions from the class file. Empty if there is no such file or method, or the method has no code. */
    List<CodeElement> read(ClassLoader loader) {
        return ClassFiles.read(loader, owner).stream()
                .flatMap(type -> type.methods().stream())
                .filter(each -> each.methodName().equalsString(name)
                        && each.methodType().equalsString(descriptor))
                .findFirst()
                .flatMap(MethodModel::code)
                .map(CodeModel::elementList)
                .orElse(List.of());
    }

    /** The methods that it calls, or of which it makes lambdas. */
    List<MethodCode> callees(ClassLoader loader) {
        List<MethodCode> callees = new ArrayList<>();
        for (CodeElement instruction : read(loader)) {
            if (instruction instanceof InvokeInstruction call) {
                callees.add(of(call.method()));
            } else if (instruction instanceof InvokeDynamicInstruction call) {
                for (LoadableConstantEntry argument :
                        call.invokedynamic().bootstrap().arguments()) {
                    if (argument instanceof MethodHandleEntry lambda) {
                        callees.add(of(lambda.reference()));
                    }
                }
            }
        }
        return callees;
    }
}
