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
import org.objectweb.asm.Type;

/** For simulations: finds code of an object that reads the machine's clock or randomness. Simulated replicas share a clock, so no run would show that. */
public final class LocalSources {
    private static final Pattern LOCAL =
            Pattern.compile("java/(time/.*\\.now|time/(Clock|InstantSource)\\.(instant|millis)"
                    + "|lang/System\\.(currentTimeMillis|nanoTime)|util/Calendar\\.getInstance"
                    + "|util/(Date|GregorianCalendar|Random|SplittableRandom)\\.<init>\\(\\)|lang/(Strict)?Math\\.random"
                    + "|util/UUID\\.randomUUID|util/concurrent/ThreadLocalRandom|security/SecureRandom).*");

    private LocalSources() {}

    /** The chain of calls to such a source, in words; empty if none was found. */
    public static Optional<String> in(Class<?> object) {
        List<Code> roots = hierarchy(object)
                .flatMap(LocalSources::members)
                .filter(member -> member instanceof Constructor
                        || (member.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0)
                .map(LocalSources::codeOf)
                .sorted(Comparator.comparing(Code::toString))
                .toList();
        return CallSearch.find(
                        object.getClassLoader(),
                        roots,
                        code -> isFollowed(code, object),
                        code -> LOCAL.matcher(code.owner() + "." + code.name() + code.descriptor())
                                .matches())
                .stream()
                .map(code -> code.owner().replaceAll(".*[/$]", "") + "." + code.name())
                .reduce((caller, called) -> caller + " -> " + called);
    }

    /** Libraries such as loggers are left out. So is a record's canonical constructor, which may draw a default for clients. */
    private static boolean isFollowed(Code code, Class<?> object) {
        if (!organization(Type.getInternalName(object)).equals(organization(code.owner()))) {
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

    private static Code codeOf(Executable member) {
        String owner = Type.getInternalName(member.getDeclaringClass());
        return member instanceof Method method
                ? new Code(owner, method.getName(), Type.getMethodDescriptor(method))
                : new Code(owner, "<init>", Type.getConstructorDescriptor((Constructor<?>) member));
    }
}
