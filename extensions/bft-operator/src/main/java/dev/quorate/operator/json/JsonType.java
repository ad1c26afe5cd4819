package dev.quorate.operator.json;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.AnnotatedWildcardType;
import java.lang.reflect.Member;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/** A type whose variables are resolved, and whether each of its parts may be null, by the rules of JSpecify. */
public record JsonType(Class<?> raw, List<JsonType> arguments, Nullness nullness) implements Type {
    /** What the code says about null. */
    public enum Nullness {
        NON_NULL,
        NULLABLE,
        /** Outside {@code @NullMarked} code. */
        UNSPECIFIED
    }

    /** The type of something that is never null, such as a key. Nothing is known about the elements of a container. */
    public static JsonType of(Type type) {
        return switch (type) {
            case JsonType known -> known;
            case Class<?> raw -> new JsonType(raw, List.of(), Nullness.NON_NULL);
            case WildcardType wildcard -> of(wildcard.getUpperBounds()[0]);
            case ParameterizedType generic ->
                new JsonType(
                        (Class<?>) generic.getRawType(),
                        Stream.of(generic.getActualTypeArguments())
                                .map(argument -> of(argument).with(Nullness.UNSPECIFIED))
                                .toList(),
                        Nullness.NON_NULL);
            default -> of(Object.class);
        };
    }

    /** A class with type arguments. */
    public static JsonType generic(Class<?> raw, Type... arguments) {
        return new JsonType(raw, Stream.of(arguments).map(JsonType::of).toList(), Nullness.NON_NULL);
    }

    /** A type in the signature of a method, or that of a field. */
    public static JsonType declared(AnnotatedType type, Member member) {
        return resolve(type, isMarked((AnnotatedElement) member, member.getDeclaringClass()), Map.of());
    }

    /** The type of a component of this record. */
    JsonType typeOf(RecordComponent component) {
        Map<Type, JsonType> variables = new HashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            variables.put(raw.getTypeParameters()[i], arguments.get(i));
        }
        return resolve(component.getAnnotatedType(), isMarked(raw, raw), variables);
    }

    /** A permitted type of this sealed interface, with the arguments that it passes on to that. */
    JsonType narrowedTo(Class<?> permitted) {
        List<Type> passed = Stream.of(permitted.getGenericInterfaces())
                .flatMap(each -> each instanceof ParameterizedType generic && generic.getRawType() == raw
                        ? Stream.of(generic.getActualTypeArguments())
                        : Stream.empty())
                .toList();
        List<JsonType> own = Stream.of(permitted.getTypeParameters())
                .map(variable -> passed.contains(variable) ? arguments.get(passed.indexOf(variable)) : of(Object.class))
                .toList();
        return new JsonType(permitted, own, Nullness.NON_NULL);
    }

    public JsonType with(Nullness other) {
        return new JsonType(raw, arguments, other);
    }

    private static JsonType resolve(AnnotatedType type, boolean isMarked, Map<Type, JsonType> variables) {
        JsonType plain = switch (type) {
            case AnnotatedWildcardType wildcard -> resolve(wildcard.getAnnotatedUpperBounds()[0], isMarked, variables);
            case AnnotatedParameterizedType generic ->
                new JsonType(
                        of(generic.getType()).raw,
                        Stream.of(generic.getAnnotatedActualTypeArguments())
                                .map(argument -> resolve(argument, isMarked, variables))
                                .toList(),
                        Nullness.NON_NULL);
            default -> variables.getOrDefault(type.getType(), of(type.getType()));
        };
        if (plain.raw.isPrimitive() || type.isAnnotationPresent(NonNull.class)) {
            return plain.with(Nullness.NON_NULL);
        } else if (type.isAnnotationPresent(Nullable.class)) {
            return plain.with(Nullness.NULLABLE);
        }
        return isMarked || plain.nullness == Nullness.NULLABLE ? plain : plain.with(Nullness.UNSPECIFIED);
    }

    /** The nearest mark decides. */
    private static boolean isMarked(AnnotatedElement element, Class<?> owner) {
        return Stream.of(
                        Stream.of(element),
                        Stream.<Class<?>>iterate(owner, Objects::nonNull, Class::getEnclosingClass),
                        Stream.of(owner.getPackage(), owner.getModule()))
                .<AnnotatedElement>flatMap(scopes -> scopes)
                .filter(scope ->
                        scope.isAnnotationPresent(NullMarked.class) != scope.isAnnotationPresent(NullUnmarked.class))
                .findFirst()
                .filter(scope -> scope.isAnnotationPresent(NullMarked.class))
                .isPresent();
    }
}
