package dev.quorate.simulator.determinism;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Makes a child JVM's application, libraries and date classes read a {@link SkewedClock}. The JDK's own waits keep the real time. */
public final class ClockAgent {
    // Night and noon, a Sunday and a Wednesday, and each on its own side of any present date.
    private static final Instant EAST = Instant.parse("2073-12-31T03:00:00Z");
    private static final Instant WEST = Instant.parse("1979-06-13T12:00:00Z");

    private static final String CLOCK = SkewedClock.class.getName().replace('.', '/');
    private static final List<String> OWNERS = List.of("java/lang/System", "jdk/internal/misc/VM");
    private static final List<String> READINGS = List.of("currentTimeMillis", "nanoTime", "getNanoTimeAdjustment");

    /** Where a class file has its major version. */
    private static final int VERSION_AT = 6;

    private ClockAgent() {}

    /** Writes the agent's jar, and returns the option that loads it. */
    static String option(Path directory, boolean isEast) throws IOException {
        Path jar = directory.resolve("clock.jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", ClockAgent.class.getName() + "$Transformer");
        manifest.getMainAttributes()
                .putValue("Boot-Class-Path", jar.getFileName().toString());
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream code = SkewedClock.class.getResourceAsStream("/" + CLOCK + ".class")) {
            out.putNextEntry(new JarEntry(CLOCK + ".class"));
            code.transferTo(out);
        }
        return "-javaagent:" + jar + "=" + (isEast ? EAST : WEST).getEpochSecond();
    }

    /** The JVM ignores a transformer's failure, as on a Java whose classes it cannot read. */
    static void requireEffective() throws IOException {
        long before = SkewedClock.currentTimeMillis();
        long read = Instant.now().toEpochMilli();
        if (read < before || read > SkewedClock.currentTimeMillis()) {
            throw new IOException("this version of Java does not let Quorate vary its clock");
        }
    }

    /** Returns the class that provides a static method in this JVM. */
    static Class<?> providerOf(Class<?> owner, String method) {
        return SkewedClock.isStarted() && isReading(owner.getName().replace('.', '/'), method)
                ? SkewedClock.class
                : owner;
    }

    private static boolean isReading(String owner, String method) {
        return OWNERS.contains(owner) && READINGS.contains(method);
    }

    /** Only a child loads this class, because the parent may lack the module {@code java.instrument}. */
    public static final class Transformer implements ClassFileTransformer {
        private Transformer() {}

        public static void premain(String epochSecond, Instrumentation instrumentation) {
            SkewedClock.start(Long.parseLong(epochSecond));
            instrumentation.addTransformer(new Transformer());
        }

        /** Uses no lambdas before it has ruled out the JDK's other classes, because linking one loads those. */
        @Override
        public byte[] transform(ClassLoader loader, String type, Class<?> old, ProtectionDomain domain, byte[] code) {
            if (type == null
                    || (loader == null
                            && !type.startsWith("java/time/")
                            && !type.equals("java/util/Date")
                            && !type.contains("Calendar"))
                    || READINGS.stream().noneMatch(new String(code, StandardCharsets.ISO_8859_1)::contains)) {
                return null;
            }
            ClassWriter writer = new ClassWriter(0);
            ClassVisitor methods = new ClassVisitor(Opcodes.ASM9, writer) {
                @Override
                public MethodVisitor visitMethod(
                        int access, String name, String shape, String generic, String[] thrown) {
                    return new Redirection(super.visitMethod(access, name, shape, generic, thrown));
                }
            };
            // The reader refuses a version that it does not know, although the instructions stay the same.
            short version = ByteBuffer.wrap(code).getShort(VERSION_AT);
            new ClassReader(withVersion(code.clone(), Math.min(version, Opcodes.V17))).accept(methods, 0);
            return withVersion(writer.toByteArray(), version);
        }
    }

    private static byte[] withVersion(byte[] code, int version) {
        return ByteBuffer.wrap(code).putShort(VERSION_AT, (short) version).array();
    }

    private static final class Redirection extends MethodVisitor {
        Redirection(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String shape, boolean isInterface) {
            super.visitMethodInsn(opcode, isReading(owner, name) ? CLOCK : owner, name, shape, isInterface);
        }

        /** For method references. */
        @Override
        public void visitInvokeDynamicInsn(String name, String shape, Handle bootstrap, Object... arguments) {
            Object[] redirected = Arrays.stream(arguments)
                    .map(argument -> argument instanceof Handle to && isReading(to.getOwner(), to.getName())
                            ? new Handle(to.getTag(), CLOCK, to.getName(), to.getDesc(), false)
                            : argument)
                    .toArray();
            super.visitInvokeDynamicInsn(name, shape, bootstrap, redirected);
        }
    }
}
