package dev.quorate.objects.codec;

import dev.quorate.objects.evolution.Defaults;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Finds the constructors that a client's call may use for defaults. The client chooses the components that it leaves out, and so
 * the constructor. That may be one for clients, which draws an id or reads the clock, and would make the replicas diverge. So it
 * has to be marked with {@link Defaults}, or be <i>plain</i>: its code, and all that this calls, uses only constants and the
 * JDK's value classes.
 */
final class PlainConstructors {
    private static final Pattern VALUE_CLASS = Pattern.compile(
            "java/lang/(Record|Enum|String|StringBuilder|Boolean|Character|Byte|Short|Integer|Long|Float|Double|Math|Illegal\\w+Exception)|java/math/\\w+|java/time/(Duration|Instant|LocalDate|LocalTime|LocalDateTime|ZoneOffset|temporal/ChronoUnit)|java/util/(List|Set|Map|Optional|Objects|Collections|UUID|Array(List|Deque)|(Tree|LinkedHash|Hash)(Set|Map))");

    /** The methods of these classes that depend on more than their arguments. */
    private static final Pattern OUTSIDE = Pattern.compile(
            "now|random\\w*|shuffle|probablePrime|get(Boolean|Integer|Long)|hash(Code)?|format(ted)?|getBytes|to(Lower|Upper)Case");

    /** Those of these classes whose objects can change. */
    private static final Pattern MUTABLE =
            Pattern.compile("java/lang/StringBuilder|java/util/(Array(List|Deque)|(Tree|LinkedHash|Hash)(Set|Map))");

    private static final ClassValue<Map<String, Boolean>> KNOWN = new ClassValue<>() {
        @Override
        protected Map<String, Boolean> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    /** @param isInitializer whether it runs when a class is initialized, so that all calls share what it makes */
    private record Code(String owner, String name, String descriptor, boolean isInitializer) {}

    private final ClassLoader loader;
    private final Set<Code> seen = new HashSet<>();
    private final Deque<Code> unread = new ArrayDeque<>();
    private boolean isPlain = true;

    private PlainConstructors(ClassLoader loader) {
        this.loader = loader;
    }

    /** Whether a constructor may give defaults. The answer is the same at every replica that has the same code. */
    static boolean mayGiveDefaults(Constructor<?> constructor) {
        Class<?> type = constructor.getDeclaringClass();
        return constructor.isAnnotationPresent(Defaults.class)
                || KNOWN.get(type)
                        .computeIfAbsent(
                                Type.getConstructorDescriptor(constructor),
                                descriptor -> new PlainConstructors(type.getClassLoader())
                                        .isPlain(new Code(Type.getInternalName(type), "<init>", descriptor, false)));
    }

    private boolean isPlain(Code first) {
        reach(first);
        while (isPlain && !unread.isEmpty()) {
            read(unread.pop());
        }
        return isPlain;
    }

    private void reach(Code code) {
        if (code.owner().startsWith("java/")) {
            isPlain &= VALUE_CLASS.matcher(code.owner()).matches()
                    && !OUTSIDE.matcher(code.name()).matches()
                    && !(code.isInitializer() && MUTABLE.matcher(code.owner()).matches());
        } else if (isCanonical(code)) {
            isPlain &= !DrawingConstructors.draws(load(code.owner()));
        } else if (seen.add(code)) {
            unread.push(code);
        }
    }

    /** Every call of a client runs the canonical constructors of its records, and they often check much. So they need not be plain. */
    private boolean isCanonical(Code code) {
        Class<?> type = load(code.owner());
        return code.name().equals("<init>")
                && type.isRecord()
                && code.descriptor().equals(DrawingConstructors.canonicalDescriptor(type));
    }

    private Class<?> load(String owner) {
        try {
            return Class.forName(owner.replace('/', '.'), false, loader);
        } catch (ClassNotFoundException e) {
            isPlain = false;
            return Object.class;
        }
    }

    private void read(Code code) {
        Instructions instructions = new Instructions(code);
        MethodCode.visit(loader, code.owner(), code.name(), code.descriptor(), instructions);
        isPlain &= instructions.hasCode || code.name().equals("<clinit>");
    }

    /** Follows the calls and the shared fields of one method. */
    private final class Instructions extends MethodVisitor {
        private final Code code;
        private boolean hasCode;

        private Instructions(Code code) {
            super(Opcodes.ASM9);
            this.code = code;
        }

        @Override
        public void visitCode() {
            hasCode = true;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            boolean mayBeOverridden = opcode != Opcodes.INVOKESTATIC
                    && opcode != Opcodes.INVOKESPECIAL
                    && !owner.startsWith("java/")
                    && !Modifier.isFinal(load(owner).getModifiers());
            isPlain &= !mayBeOverridden;
            reach(new Code(owner, name, descriptor, code.isInitializer()));
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (opcode == Opcodes.PUTSTATIC) {
                isPlain &= code.name().equals("<clinit>");
            } else if (opcode == Opcodes.GETSTATIC
                    || (opcode == Opcodes.GETFIELD && !load(owner).isRecord())) {
                Field field = Arrays.stream(load(owner).getDeclaredFields())
                        .filter(each -> each.getName().equals(name))
                        .findFirst()
                        .orElse(null);
                isPlain &= field != null
                        && Modifier.isFinal(field.getModifiers())
                        && !field.getType().isArray();
                if (isPlain && !field.isEnumConstant()) {
                    reach(new Code(owner, "<clinit>", "()V", true));
                }
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            isPlain &= bootstrap.getOwner().equals("java/lang/invoke/StringConcatFactory");
        }
    }
}
