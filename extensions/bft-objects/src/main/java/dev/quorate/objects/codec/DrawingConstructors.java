package dev.quorate.objects.codec;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Finds the records whose canonical constructor draws a random number or reads the clock, usually for a component that is null. It
 * follows calls and lambdas, but no overriding methods, so it may miss one.
 */
final class DrawingConstructors extends MethodVisitor {
    private static final Pattern CHANCE_OR_TIME =
            Pattern.compile(".*(Random|/Clock\\.).*|.*\\.(now|random\\w*|currentTimeMillis|nanoTime)");

    private static final ClassValue<Boolean> DRAWS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return new DrawingConstructors().search(type);
        }
    };

    private record Code(String owner, String name, String descriptor) {}

    private final Set<Code> seen = new HashSet<>();
    private final Deque<Code> unread = new ArrayDeque<>();
    private boolean isFound;

    private DrawingConstructors() {
        super(Opcodes.ASM9);
    }

    /**
     * Whether a record's constructor draws a random number or reads the clock. The answer is the same at every replica that has
     * the same code.
     */
    static boolean draws(Class<?> record) {
        return DRAWS.get(record);
    }

    static String canonicalDescriptor(Class<?> record) {
        return Type.getMethodDescriptor(
                Type.VOID_TYPE,
                Arrays.stream(record.getRecordComponents())
                        .map(each -> Type.getType(each.getType()))
                        .toArray(Type[]::new));
    }

    private boolean search(Class<?> record) {
        if (record.getResource("/" + Type.getInternalName(record) + ".class") == null) {
            System.getLogger(DrawingConstructors.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "The class loader has no class file of " + record.getName()
                                    + ", so its constructors cannot be checked for clocks and"
                                    + " randomness. Load it from a jar or a folder at every replica");
        }
        reach(new Code(Type.getInternalName(record), "<init>", canonicalDescriptor(record)));
        while (!isFound && !unread.isEmpty()) {
            Code code = unread.pop();
            MethodCode.visit(record.getClassLoader(), code.owner(), code.name(), code.descriptor(), this);
        }
        return isFound;
    }

    private void reach(Code code) {
        if (code.owner().startsWith("java/")) {
            isFound |= CHANCE_OR_TIME.matcher(code.owner() + "." + code.name()).matches();
        } else if (seen.add(code)) {
            unread.push(code);
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        reach(new Code(owner, name, descriptor));
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        for (Object argument : arguments) {
            if (argument instanceof Handle lambda) {
                reach(new Code(lambda.getOwner(), lambda.getName(), lambda.getDesc()));
            }
        }
    }
}
