package dev.quorate.objects.codec;

import dev.quorate.objects.LocalEffectsOnly;
import dev.quorate.objects.codec.CallSearch.Code;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** For simulations: finds code of an object that reads the machine's clock or randomness. Simulated replicas share a clock, so no run would show that. */
public final class LocalSources {
    private static final Pattern LOCAL =
            Pattern.compile("java/(time/.*\\.now|time/(Clock|InstantSource)\\.(instant|millis)"
                    + "|lang/System\\.(currentTimeMillis|nanoTime)|util/Calendar\\.getInstance"
                    + "|util/(Date|GregorianCalendar|Random|SplittableRandom)\\.<init>\\(\\)|lang/(Strict)?Math\\.random"
                    + "|util/UUID\\.randomUUID|util/concurrent/ThreadLocalRandom|security/SecureRandom).*");

    /** Classes whose methods lead to no log and no metric. */
    private static final Pattern INERT = Pattern.compile(
            "java/(time/.*|math/.*|util/(stream/)?[^/]*|lang/(?!System\\$)[^/]*)"
                    + "|dev/quorate/(objects/(Agreed|Span|Prefix|WatchRule|Stored[A-Za-z]+)|core/(ClientId|SequenceNumber))");

    /** The types of static fields that hold no log and no metric. */
    private static final Pattern CONSTANT = Pattern.compile("[a-z]+|java\\.(time\\..*|math\\..*|lang\\.String)");

    /**
     * A method's use of a source.
     *
     * @param chain the calls from a method of the object to the source, in words
     * @param mayStayLocal whether that method can reach a log or a metric. Otherwise the value can only decide its result or the state
     */
    public record Use(String chain, boolean mayStayLocal) {}

    private LocalSources() {}

    /** One use for each method or constructor that reaches a source. */
    public static List<Use> in(Class<?> object) {
        return hierarchy(object)
                .flatMap(LocalSources::members)
                .filter(member -> member instanceof Constructor
                        || (member.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0)
                .map(LocalSources::codeOf)
                .sorted(Comparator.comparing(Code::toString))
                .flatMap(root -> chain(root, object).map(chain -> new Use(chain, hasOutlet(root, object))).stream())
                .toList();
    }

    /** A log or a metric lies behind a call that the search cannot follow, or behind a field that is not part of the state. */
    private static boolean hasOutlet(Code root, Class<?> object) {
        ClassLoader loader = object.getClassLoader();
        boolean[] isFound = {false};
        MethodVisitor outlets = new MethodVisitor(Opcodes.ASM9) {
            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
                isFound[0] |= !INERT.matcher(owner).matches() && (isInterface || !isOwn(owner, object));
            }

            @Override
            public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
                isFound[0] |= opcode == Opcodes.PUTSTATIC || isLocalField(owner, name, loader);
            }
        };
        CallSearch.find(
                loader,
                List.of(root),
                code -> {
                    boolean isOwn = isOwn(code.owner(), object)
                            && !INERT.matcher(code.owner()).matches();
                    if (isOwn) {
                        MethodCode.visit(loader, code.owner(), code.name(), code.descriptor(), outlets);
                    }
                    return isOwn;
                },
                code -> false);
        return isFound[0];
    }

    private static boolean isLocalField(String owner, String name, ClassLoader loader) {
        try {
            return hierarchy(Class.forName(owner.replace('/', '.'), false, loader))
                    .flatMap(type -> Arrays.stream(type.getDeclaredFields()))
                    .filter(field -> field.getName().equals(name))
                    .anyMatch(field -> Modifier.isStatic(field.getModifiers())
                            ? !field.getType().isEnum()
                                    && !CONSTANT.matcher(field.getType().getName())
                                            .matches()
                            : Modifier.isTransient(field.getModifiers()));
        } catch (ClassNotFoundException | LinkageError e) {
            return true; // An optional dependency.
        }
    }

    static boolean isOwn(String owner, Class<?> object) {
        return organization(Type.getInternalName(object)).equals(organization(owner));
    }

    private static Optional<String> chain(Code root, Class<?> object) {
        return CallSearch.find(
                        object.getClassLoader(),
                        List.of(root),
                        code -> isFollowed(code, object),
                        code -> LOCAL.matcher(code.owner() + "." + code.name() + code.descriptor())
                                .matches())
                .stream()
                .map(Code::simpleName)
                .reduce((caller, called) -> caller + " -> " + called);
    }

    /** Libraries such as loggers are left out. So is a record's canonical constructor, which may draw a default for clients. */
    private static boolean isFollowed(Code code, Class<?> object) {
        if (!isOwn(code.owner(), object)) {
            return false;
        }
        try {
            Class<?> owner = Class.forName(code.owner().replace('/', '.'), false, object.getClassLoader());
            boolean isCanonical = owner.isRecord()
                    && code.name().equals("<init>")
                    && code.descriptor().equals(DrawingConstructors.canonicalDescriptor(owner));
            return !isCanonical
                    && !owner.isAnnotationPresent(LocalEffectsOnly.class)
                    && members(owner)
                            .noneMatch(member -> member.isAnnotationPresent(LocalEffectsOnly.class)
                                    && codeOf(member).equals(code));
        } catch (ClassNotFoundException | LinkageError e) {
            return false; // An optional dependency.
        }
    }

    /** The first two parts of a class's package. */
    private static String organization(String internalName) {
        return internalName.replaceFirst("((?:[^/]+/){0,2}).*", "$1");
    }

    private static Stream<Class<?>> hierarchy(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(LocalSources::hierarchy));
    }

    private static Stream<Executable> members(Class<?> type) {
        return Stream.concat(Arrays.stream(type.getDeclaredMethods()), Arrays.stream(type.getDeclaredConstructors()));
    }

    static Code codeOf(Executable member) {
        String owner = Type.getInternalName(member.getDeclaringClass());
        return member instanceof Method method
                ? new Code(owner, method.getName(), Type.getMethodDescriptor(method))
                : new Code(owner, "<init>", Type.getConstructorDescriptor((Constructor<?>) member));
    }
}
