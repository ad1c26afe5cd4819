package dev.quorate.project;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What a program can rely on in a type, one fact in each line: {@code TYPE: FACT}. Inherited members count as the type's
 * own, so a method may move to a supertype.
 */
final class Signatures {
    private static final String ABSTRACT = ": abstract ";

    private Signatures() {}

    /** The lines of a type and of its nested types. There are none for a type that programs cannot see. */
    static SortedSet<String> of(Class<?> type) {
        SortedSet<String> lines = new TreeSet<>();
        if (isVisible(type.getModifiers())) {
            facts(type)
                    .forEach(fact -> lines.add(type.getName() + ": " + fact.replaceAll("java\\.lang\\.(?=[A-Z])", "")));
            for (Class<?> nested : type.getDeclaredClasses()) {
                lines.addAll(of(nested));
            }
        }
        return lines;
    }

    /** The earlier lines that no longer hold. A method may gain a body, and a protected member may become public. */
    static List<String> lost(Collection<String> earlier, Collection<String> current) {
        Set<String> holding = new TreeSet<>(current);
        return earlier.stream()
                .filter(line -> Stream.of(line, line.replace(ABSTRACT, ": "))
                        .flatMap(each -> Stream.of(each, each.replace(" protected ", " ")))
                        .noneMatch(holding::contains))
                .toList();
    }

    /** The abstract methods that an existing implementation of an earlier type lacks. */
    static List<String> newlyAbstract(Collection<String> earlier, Collection<String> current) {
        Set<String> known = new TreeSet<>(earlier);
        return current.stream()
                .filter(line -> line.contains(ABSTRACT) && !known.contains(line))
                .filter(line -> known.contains(line.substring(0, line.indexOf(':')) + ": is extensible"))
                .toList();
    }

    private static List<String> facts(Class<?> type) {
        List<String> facts = new ArrayList<>();
        facts.add("is " + kind(type) + variables(type.getTypeParameters()));
        if (type.isRecord()) {
            // A record pattern lists all components, so an added one breaks it even if the old constructor stays.
            facts.add(Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getName)
                    .collect(joining(", ", "has components (", ")")));
        }
        List<Constructor<?>> constructors = Stream.of(type.getDeclaredConstructors())
                .filter(constructor -> isVisible(constructor.getModifiers()))
                .toList();
        if (!Modifier.isFinal(type.getModifiers())
                && !type.isSealed()
                && (type.isInterface() || !constructors.isEmpty())) {
            facts.add("is extensible");
        }
        constructors.forEach(
                constructor -> facts.add(modifiers(constructor.getModifiers()) + call("new", constructor)));

        // The nearest declaration of a method wins.
        Map<String, Method> methods = new LinkedHashMap<>();
        for (Class<?> owner : withSupertypes(type)) {
            if (owner != type && owner != Object.class && isVisible(owner.getModifiers())) {
                facts.add("extends " + owner.getName());
            }
            if (owner.getName().startsWith("dev.quorate.")) {
                for (Field field : owner.getDeclaredFields()) {
                    if (isVisible(field.getModifiers())) {
                        facts.add(modifiers(field.getModifiers())
                                + field.getGenericType().getTypeName() + " " + field.getName());
                    }
                }
                Stream.of(owner.getDeclaredMethods())
                        .filter(method -> isVisible(method.getModifiers()) && !method.isSynthetic())
                        .forEach(method -> methods.putIfAbsent(key(method), method));
            }
        }
        Stream.of(Object.class.getMethods()).map(Signatures::key).forEach(methods::remove);
        for (Method method : methods.values()) {
            String result = method.getGenericReturnType().getTypeName();
            facts.add(modifiers(method.getModifiers()) + call(result + " " + method.getName(), method));
        }
        return facts;
    }

    /** Classes come before interfaces. What the JDK's types extend differs between its versions, and is left out. */
    private static List<Class<?>> withSupertypes(Class<?> type) {
        List<Class<?>> all = new ArrayList<>(List.of(type));
        if (type.getName().startsWith("dev.quorate.")) {
            Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                    .forEach(parent -> all.addAll(withSupertypes(parent)));
        }
        return all;
    }

    private static String key(Method method) {
        return method.getName() + Arrays.toString(method.getParameterTypes());
    }

    private static String kind(Class<?> type) {
        if (type.isInterface()) {
            return type.isAnnotation() ? "annotation" : "interface";
        }
        return Modifier.isAbstract(type.getModifiers()) && !type.isEnum() ? "abstract class" : "class";
    }

    private static String call(String name, Executable executable) {
        String parameters = Stream.of(executable.getGenericParameterTypes())
                .map(Type::getTypeName)
                .collect(joining(", "));
        String checked = Stream.of(executable.getExceptionTypes())
                .filter(thrown -> !RuntimeException.class.isAssignableFrom(thrown))
                .map(Class::getName)
                .sorted()
                .collect(joining(", "));
        return name
                + variables(executable.getTypeParameters())
                + "(" + (executable.isVarArgs() ? parameters.replaceAll("\\[]$", "...") : parameters) + ")"
                + (checked.isEmpty() ? "" : " throws " + checked);
    }

    private static String variables(TypeVariable<?>[] variables) {
        return variables.length == 0
                ? ""
                : Stream.of(variables).map(Signatures::variable).collect(joining(", ", "<", ">"));
    }

    private static String variable(TypeVariable<?> variable) {
        String bounds = Stream.of(variable.getBounds()).map(Type::getTypeName).collect(joining(" & "));
        return variable.getName() + (bounds.equals(Object.class.getName()) ? "" : " extends " + bounds);
    }

    private static String modifiers(int modifiers) {
        return (Modifier.isAbstract(modifiers) ? "abstract " : "")
                + (Modifier.isProtected(modifiers) ? "protected " : "")
                + (Modifier.isStatic(modifiers) ? "static " : "");
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
