package dev.quorate.objects.codec;

import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** A method or a constructor, as class files name it. */
record MethodCode(String owner, String name, String descriptor) {
    private static final ClassFile PARSER =
            ClassFile.of(ClassFile.DebugElementsOption.DROP_DEBUG, ClassFile.LineNumbersOption.DROP_LINE_NUMBERS);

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

    static MethodCode constructor(Class<?> owner, Class<?>[] parameters) {
        return of(owner, "<init>", void.class, parameters);
    }

    static MethodCode canonicalConstructor(Class<?> record) {
        return constructor(
                record,
                Arrays.stream(record.getRecordComponents())
                        .map(RecordComponent::getType)
                        .toArray(Class<?>[]::new));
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
        try (InputStream in = loader.getResourceAsStream(owner + ".class")) {
            if (in == null) {
                return List.of();
            }
            // The parser refuses the header of a later Java, but replicas on different ones must read the same
            // instructions.
            byte[] file = ByteBuffer.wrap(in.readAllBytes())
                    .putInt(ClassFile.MAGIC_NUMBER)
                    .putInt(ClassFile.JAVA_25_VERSION)
                    .array();
            ClassModel type = PARSER.parse(file);
            var _ = type.attributes(); // They come last, so this throws if the file is truncated.
            return type.methods().stream()
                    .filter(each -> each.methodName().equalsString(name)
                            && each.methodType().equalsString(descriptor))
                    .findFirst()
                    .flatMap(MethodModel::code)
                    .map(CodeModel::elementList)
                    .orElse(List.of());
        } catch (IOException e) {
            // Another replica may be able to read it, so this must not become a result.
            throw new IOError(e);
        }
    }
}
