package dev.quorate.testing;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the default methods that a wrapper inherits instead of passing the call on. A wrapper implements one of Quorate's interfaces and holds another
 * instance of it: in an own, inherited or captured field, which may be a container.
 */
public final class Wrappers {
    private Wrappers() {}

    /** For all classes of a module, which must be on the class path. */
    public static List<String> inheritedDefaults(Path module) throws IOException, ClassNotFoundException {
        Path classes = module.resolve("target/classes");
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(classes.resolve("dev"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                String name = classes.relativize(file)
                        .toString()
                        .replaceAll("\\.class$", "")
                        .replaceAll("[/\\\\]", ".");
                found.addAll(inheritedDefaults(Class.forName(name, false, Wrappers.class.getClassLoader())));
            }
        }
        return found;
    }

    /** Each in the form {@code a.b.Wrapper inherits Interface.method}. */
    static List<String> inheritedDefaults(Class<?> type) {
        List<Class<?>> wrapped = supertypes(type)
                .filter(each -> each.isInterface() && each.getName().startsWith("dev.quorate."))
                .filter(each -> holds(type, each))
                .toList();
        return wrapped.stream()
                .flatMap(each -> Stream.of(type.getMethods())
                        .filter(Method::isDefault)
                        .filter(method -> each.isAssignableFrom(method.getDeclaringClass())))
                .map(method -> type.getName() + " inherits "
                        + method.getDeclaringClass().getSimpleName() + "." + method.getName())
                .distinct()
                .toList();
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        Stream<Class<?>> direct =
                Stream.concat(Stream.of(type.getInterfaces()), Stream.ofNullable(type.getSuperclass()));
        return Stream.concat(Stream.of(type), direct.flatMap(Wrappers::supertypes));
    }

    private static boolean holds(Class<?> type, Class<?> wrapped) {
        return supertypes(type)
                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .anyMatch(field -> wrapped.isAssignableFrom(field.getType())
                        || mentions(field.getGenericType(), wrapped)
                        || (field.getName().startsWith("this$") && holds(field.getType(), wrapped)));
    }

    private static boolean mentions(Type type, Class<?> wrapped) {
        if (type instanceof ParameterizedType generic) {
            return mentions(generic.getRawType(), wrapped)
                    || Stream.of(generic.getActualTypeArguments()).anyMatch(argument -> mentions(argument, wrapped));
        } else if (type instanceof WildcardType wildcard) {
            return mentions(wildcard.getUpperBounds()[0], wrapped);
        }
        return type instanceof Class<?> plain
                && wrapped.isAssignableFrom(plain.isArray() ? plain.componentType() : plain);
    }
}
