package dev.quorate.objects.hosting;

import dev.quorate.core.check.EntryPoints;
import dev.quorate.core.check.ServiceCheck;
import dev.quorate.objects.Guarded;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.codec.ValueCode;
import dev.quorate.objects.evolution.Migrating;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Tells the {@link ServiceCheck} which code of a replicated object the replicas run. Its methods throw an {@link UnfitException}. */
public final class ObjectCheck {
    private ObjectCheck() {}

    /** Checks an object in its initial state. */
    static void require(Class<?> type, List<Part> parts) {
        require(parts.getFirst().example(), type, () -> entryPoints(type, parts));
    }

    /** See {@link ServiceCheck#sharedStateOf}. */
    static Optional<String> sharedStateOf(Class<?> type, Object object, Object factory) {
        return ServiceCheck.sharedStateOf(
                object, factory, () -> entryPoints(type, Part.allOf(object)), field -> field.trySetAccessible());
    }

    /** Checks the type of a prediction, which every replica decodes. */
    public static void requireValue(Class<?> type) {
        require(type, type, () -> {
            ValueCode values = new ValueCode();
            values.add(type);
            return new EntryPoints(List.of(), values.types(), values.code(), List.of(), List.of());
        });
    }

    private static void require(Object object, Class<?> type, Supplier<EntryPoints> entryPoints) {
        // The access is checked for the caller, so a method reference would not do.
        ServiceCheck.refusalOf(object, type, entryPoints, field -> field.trySetAccessible())
                .ifPresent(refusal -> {
                    throw new UnfitException(refusal);
                });
    }

    private static EntryPoints entryPoints(Class<?> type, List<Part> parts) {
        ValueCode values = new ValueCode();
        List<Class<?>> exceptions = new ArrayList<>();
        for (Signature signature : Signature.of(type)) {
            Method method = signature.method();
            for (Parameter parameter : method.getParameters()) {
                values.add(parameter.getParameterizedType(), parameter);
            }
            values.add(method.getGenericReturnType());
            exceptions.addAll(List.of(method.getExceptionTypes()));
        }
        for (Part part : parts) {
            for (Field field : part.fields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers())) {
                    values.add(field.getGenericType(), field);
                }
            }
        }
        List<Class<?>> interfaces = Stream.<Class<?>>of(type, Guarded.class, Migrating.class)
                .filter(each -> each.isInstance(parts.getFirst().example()))
                .toList();
        List<Object> helpers = parts.stream().skip(1).map(Part::example).toList();
        return new EntryPoints(interfaces, values.types(), values.code(), exceptions, helpers);
    }
}
