package dev.quorate.objects.codec;

import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/** Finds unchanged code that a new enum constant makes diverge: {@code values()} and {@code valueOf} return it in every service version. */
public final class GrownEnums {
    private static final MethodCode GUARD = new MethodCode("dev/quorate/objects/Agreed", "serviceVersion", "()I");

    private GrownEnums() {}

    /** The call by which an object's method can get a constant of a later version, unless that method also asks for the version. */
    public static Optional<String> unguardedUse(Class<?> object, Method declared, int version) {
        ClassLoader loader = object.getClassLoader();
        List<MethodCode> roots = Arrays.stream(object.getMethods())
                .filter(each -> each.getName().equals(declared.getName())
                        && Arrays.equals(each.getParameterTypes(), declared.getParameterTypes()))
                .map(MethodCode::of)
                .toList();
        String own = organization(MethodCode.internalName(object));
        Set<MethodCode> reached = new LinkedHashSet<>(roots);
        for (Queue<MethodCode> unread = new ArrayDeque<>(roots); !unread.isEmpty(); ) {
            MethodCode code = unread.remove();
            if (own.equals(organization(code.owner()))) {
                code.callees(loader).stream().filter(reached::add).forEach(unread::add);
            }
        }
        return reached.stream()
                .filter(code -> code.name().matches("values|valueOf") && growsAfter(version, code.owner(), loader))
                .findFirst()
                .filter(any -> !reached.contains(GUARD))
                .map(MethodCode::simpleName);
    }

    /** The first two parts of a class's package. */
    private static String organization(String internalName) {
        return internalName.replaceFirst("((?:[^/]+/){0,2}).*", "$1");
    }

    private static boolean growsAfter(int version, String owner, ClassLoader loader) {
        try {
            return Arrays.stream(Class.forName(owner.replace('/', '.'), false, loader)
                            .getFields())
                    .anyMatch(field -> field.isEnumConstant() && Version.since(field) > version);
        } catch (ClassNotFoundException | LinkageError e) {
            return false; // An optional dependency.
        }
    }
}
