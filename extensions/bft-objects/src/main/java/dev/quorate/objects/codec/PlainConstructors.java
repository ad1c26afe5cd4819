package dev.quorate.objects.codec;

import dev.quorate.objects.evolution.Defaults;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the constructors that a client's call may use for defaults. The client chooses the components that it leaves out, and so
 * the constructor. That may be one for clients, which draws an id or reads the clock, and would make the replicas diverge. So it
 * has to be marked with {@link Defaults}, or be <i>plain</i>: its code, and all that this calls, uses only constants and the
 * JDK's value classes.
 *
 * <p>This decides whether a call is refused, which is a replicated result. So its lists cannot follow those of the check at startup,
 * which also examines every constructor that passes here.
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

    private static final ClassValue<Map<MethodCode, Boolean>> KNOWN = new ClassValue<>() {
        @Override
        protected Map<MethodCode, Boolean> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    /** @param isInitializer whether it runs when a class is initialized, so that all calls share what it makes */
    private record Code(MethodCode method, boolean isInitializer) {}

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
                                MethodCode.of(constructor),
                                method ->
                                        new PlainConstructors(type.getClassLoader()).isPlain(new Code(method, false)));
    }

    /**
     * Whether a record's canonical constructor may draw a random number or read the clock, usually for a component that is null. A
     * service starts with such a constructor only if it is marked.
     */
    static boolean mayDraw(Class<?> record) {
        return Stream.<AnnotatedElement>of(record, canonical(record))
                .flatMap(marked -> Stream.of(marked.getAnnotations()))
                .anyMatch(mark -> mark.annotationType().getSimpleName().equals("LocalEffectsOnly"));
    }

    static Constructor<?> canonical(Class<?> record) {
        Class<?>[] components = Arrays.stream(record.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        try {
            return record.getDeclaredConstructor(components);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every record has a canonical constructor", e);
        }
    }

    private boolean isPlain(Code first) {
        reach(first);
        while (isPlain && !unread.isEmpty()) {
            read(unread.pop());
        }
        return isPlain;
    }

    private void reach(Code code) {
        MethodCode method = code.method();
        if (method.isInJdk()) {
            isPlain &= VALUE_CLASS.matcher(method.owner()).matches()
                    && !OUTSIDE.matcher(method.name()).matches()
                    && !(code.isInitializer() && MUTABLE.matcher(method.owner()).matches());
        } else if (isCanonical(method)) {
            isPlain &= !mayDraw(load(method.owner()));
        } else if (seen.add(code)) {
            unread.push(code);
        }
    }

    /** Every call of a client runs the canonical constructors of its records, and they often check much. So they need not be plain. */
    private boolean isCanonical(MethodCode method) {
        Class<?> type = load(method.owner());
        return method.name().equals("<init>") && type.isRecord() && method.equals(MethodCode.of(canonical(type)));
    }

    private Class<?> load(String owner) {
        try {
            return Class.forName(owner.replace('/', '.'), false, loader);
        } catch (ClassNotFoundException e) {
            isPlain = false;
            return Object.class;
        }
    }

    /** Follows the calls and the shared fields of one method. */
    private void read(Code code) {
        boolean isClassInitializer = code.method().name().equals("<clinit>");
        List<CodeElement> instructions = code.method().read(loader);
        isPlain &= !instructions.isEmpty() || isClassInitializer;
        for (CodeElement instruction : instructions) {
            switch (instruction) {
                case InvokeInstruction call -> onCall(call.opcode(), MethodCode.of(call.method()), code);
                case FieldInstruction access when access.opcode() == Opcode.PUTSTATIC -> isPlain &= isClassInitializer;
                case FieldInstruction access ->
                    onField(
                            access.opcode(),
                            access.owner().asInternalName(),
                            access.name().stringValue());
                case InvokeDynamicInstruction call -> isPlain &= isConcatenation(call);
                default -> {}
            }
        }
    }

    private void onCall(Opcode opcode, MethodCode called, Code caller) {
        boolean mayBeOverridden = opcode != Opcode.INVOKESTATIC
                && opcode != Opcode.INVOKESPECIAL
                && !called.isInJdk()
                && !Modifier.isFinal(load(called.owner()).getModifiers());
        isPlain &= !mayBeOverridden;
        reach(new Code(called, caller.isInitializer()));
    }

    private void onField(Opcode opcode, String owner, String name) {
        if (opcode == Opcode.GETSTATIC
                || (opcode == Opcode.GETFIELD && !load(owner).isRecord())) {
            Field field = Arrays.stream(load(owner).getDeclaredFields())
                    .filter(each -> each.getName().equals(name))
                    .findFirst()
                    .orElse(null);
            isPlain &= field != null
                    && Modifier.isFinal(field.getModifiers())
                    && !field.getType().isArray();
            if (isPlain && !field.isEnumConstant()) {
                reach(new Code(new MethodCode(owner, "<clinit>", "()V"), true));
            }
        }
    }

    private static boolean isConcatenation(InvokeDynamicInstruction call) {
        MethodCode bootstrap =
                MethodCode.of(call.invokedynamic().bootstrap().bootstrapMethod().reference());
        return bootstrap.owner().equals("java/lang/invoke/StringConcatFactory");
    }
}
