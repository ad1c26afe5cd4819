package dev.quorate.core.check;

import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reads class files. */
public final class ClassFiles {
    private static final ClassFile PARSER = ClassFile.of(ClassFile.DebugElementsOption.DROP_DEBUG);

    private ClassFiles() {}

    /** Returns empty if the loader has no such file. */
    public static Optional<ClassModel> read(ClassLoader loader, String internalName) {
        try (InputStream in = loader.getResourceAsStream(internalName + ".class")) {
            if (in == null) {
                return Optional.empty();
            }
            // The parser refuses the header of a later Java, but replicas on different ones must read the same
            // instructions.
            byte[] file = ByteBuffer.wrap(in.readAllBytes())
                    .putInt(ClassFile.MAGIC_NUMBER)
                    .putInt(ClassFile.JAVA_25_VERSION)
                    .array();
            ClassModel type = PARSER.parse(file);
            var _ = type.attributes(); // They come last, so this throws if the file is truncated.
            return Optional.of(type);
        } catch (IOException e) {
            // Another replica may be able to read it, so this must not become a result.
            throw new IOError(e);
        }
    }
}
