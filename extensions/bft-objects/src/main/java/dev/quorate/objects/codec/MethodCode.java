package dev.quorate.objects.codec;

import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Reads the instructions of a method from its class file. */
final class MethodCode {
    /** Where a class file has its major version. */
    private static final int VERSION_AT = 6;

    private MethodCode() {}

    /** Does nothing if there is no such file or method. */
    static void visit(ClassLoader loader, String owner, String name, String descriptor, MethodVisitor visitor) {
        ClassVisitor methods = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String itsName, String itsDescriptor, String signature, String[] exceptions) {
                return itsName.equals(name) && itsDescriptor.equals(descriptor) ? visitor : null;
            }
        };
        try (InputStream in = loader.getResourceAsStream(owner + ".class")) {
            if (in != null) {
                // The reader refuses a version that it does not know, although the instructions stay the same.
                byte[] file = ByteBuffer.wrap(in.readAllBytes())
                        .putShort(VERSION_AT, (short) Opcodes.V17)
                        .array();
                new ClassReader(file).accept(methods, ClassReader.SKIP_DEBUG);
            }
        } catch (IOException e) {
            // Another replica may be able to read it, so this must not become a result.
            throw new IOError(e);
        }
    }
}
