package dev.quorate.objects.table;

import dev.quorate.objects.StoredOrder;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.KeyCodec;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses keys and results whose order may differ from Java's, unless they are marked {@link StoredOrder}. Only services are
 * checked: clients and checkers read whatever a service has written.
 */
public final class OrderRules {
    private OrderRules() {}

    static void requireNaturalKeys(Field field, Codec<?> keys) {
        if (!field.isAnnotationPresent(StoredOrder.class)) {
            KeyCodec.unnaturalOrder(keys).ifPresent(reason -> {
                throw new UnfitException(reason
                        + ". If the stored order is meant, or the field already has data, mark the field @StoredOrder");
            });
        }
    }

    /** Throws an {@link UnfitException} that names every method whose caller may get a reordered collection. */
    public static void requireOrderedResults(List<Signature> signatures) {
        String mistakes = signatures.stream()
                .filter(signature -> !signature.method().isAnnotationPresent(StoredOrder.class))
                .filter(signature -> replyTypes(signature).anyMatch(OrderRules::hasBareCollection))
                .map(signature -> signature.name()
                        + ": its result or an exception has a Collection, which may reach the caller in another order."
                        + " Declare a List, or mark the interface's method @StoredOrder if any order will do")
                .collect(Collectors.joining("\n"));
        if (!mistakes.isEmpty()) {
            throw new UnfitException(mistakes);
        }
    }

    private static Stream<Type> replyTypes(Signature signature) {
        Stream<Field> ofExceptions = Stream.concat(
                signature.exceptions().stream().flatMap(thrown -> thrown.fields().stream()),
                signature.subclasses().fields());
        return Stream.concat(
                Stream.of(Signature.returned(signature.method())), ofExceptions.map(Field::getGenericType));
    }

    /** The type has a codec, so it does not contain itself. */
    private static boolean hasBareCollection(Type type) {
        return type == Collection.class || parts(type).anyMatch(OrderRules::hasBareCollection);
    }

    private static Stream<? extends Type> parts(Type type) {
        if (type instanceof ParameterizedType generic) {
            return Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()));
        } else if (type instanceof WildcardType wildcard) {
            return Stream.of(wildcard.getUpperBounds());
        } else if (type instanceof Class<?> record && record.isRecord()) {
            return Stream.of(record.getRecordComponents()).map(RecordComponent::getGenericType);
        } else if (type instanceof Class<?> sealed && sealed.isSealed() && sealed.isInterface()) {
            return Stream.of(sealed.getPermittedSubclasses());
        }
        return Stream.empty();
    }
}
