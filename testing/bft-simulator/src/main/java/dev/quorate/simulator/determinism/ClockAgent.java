package dev.quorate.simulator.determinism;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.BootstrapMethodEntry;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.constantpool.ConstantPoolBuilder;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.time.Instant;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Makes a child JVM's application, libraries and date classes read a {@link SkewedClock}. The JDK's own waits keep the real time. */
public final class ClockAgent {
    // Night and noon, a Sunday and a Wednesday, and each on its own side of any present date.
    private static final Instant EAST = Instant.parse("2073-12-31T03:00:00Z");
    private static final Instant WEST = Instant.parse("1979-06-13T12:00:00Z");

    private static final String CLOCK = SkewedClock.class.getName().replace('.', '/');
    private static final List<String> OWNERS = List.of("java/lang/System", "jdk/internal/misc/VM");
    private static final List<String> READINGS = List.of("currentTimeMillis", "nanoTime", "getNanoTimeAdjustment");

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
            // The stack maps stay valid. New ones would need the superclasses of types that may be absent.
            ClassFile files = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);
            return files.transformClass(files.parse(code), ClassTransform.transformingMethods((method, part) -> {
                if (part instanceof CodeModel body) {
                    method.withCode(out -> {
                        body.forEach(instruction -> out.with(redirected(instruction, out.constantPool())));
                        body.findAttribute(Attributes.stackMapTable()).ifPresent(out::with);
                    });
                } else {
                    method.with(part);
                }
            }));
        }
    }

    private static CodeElement redirected(CodeElement instruction, ConstantPoolBuilder pool) {
        if (instruction instanceof InvokeInstruction call) {
            return InvokeInstruction.of(call.opcode(), redirected(call.method(), pool));
        } else if (instruction instanceof InvokeDynamicInstruction call) {
            // Method references are among the arguments.
            BootstrapMethodEntry bootstrap = call.invokedynamic().bootstrap();
            List<LoadableConstantEntry> arguments = bootstrap.arguments().stream()
                    .map(argument -> argument instanceof MethodHandleEntry handle
                            ? pool.methodHandleEntry(handle.kind(), redirected(handle.reference(), pool))
                            : argument)
                    .toList();
            return InvokeDynamicInstruction.of(pool.invokeDynamicEntry(
                    pool.bsmEntry(bootstrap.bootstrapMethod(), arguments),
                    call.invokedynamic().nameAndType()));
        }
        return instruction;
    }

    private static MemberRefEntry redirected(MemberRefEntry member, ConstantPoolBuilder pool) {
        return isReading(member.owner().asInternalName(), member.name().stringValue())
                ? pool.methodRefEntry(pool.classEntry(pool.utf8Entry(CLOCK)), member.nameAndType())
                : member;
    }
}
