package dev.quorate.objects.codec;

import dev.quorate.objects.evolution.ConvertedBy;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the user's classes of which codecs create instances, and the constructors and accessors that they run. */
public final class ValueCode {
    private final Set<Class<?>> types = new LinkedHashSet<>();
    private final List<Executable> code = new ArrayList<>();

    public Set<Class<?>> types() {
        return types;
    }

    public List<Executable> code() {
        return code;
    }

    /** Adds the type of a parameter, a field or a component, which may name converters. */
    public void add(Type type, AnnotatedElement declaration) {
        add(type);
        addConverters(declaration);
    }

    public void add(Type type) {
        if (type instanceof ParameterizedType generic) {
            add(generic.getRawType());
            List.of(generic.getActualTypeArguments()).forEach(this::add);
        } else if (type instanceof WildcardType wildcard) {
            add(wildcard.getUpperBounds()[0]);
        } else if (type instanceof Class<?> own && own.getClassLoader() != null && types.add(own)) {
            addConverters(own);
            if (own.isRecord()) {
                addRecord(own);
            } else if (own.isSealed()) { // So is an enum whose constants have bodies.
                List.of(own.getPermittedSubclasses()).forEach(this::add);
            }
        }
    }

    /** Any other constructor is for clients, and may draw an id or read the clock. */
    private void addRecord(Class<?> record) {
        Constructor<?> canonical = PlainConstructors.canonical(record);
        for (Constructor<?> constructor : record.getDeclaredConstructors()) {
            if (constructor.equals(canonical) || PlainConstructors.mayGiveDefaults(constructor)) {
                code.add(constructor);
            }
        }
        for (RecordComponent component : record.getRecordComponents()) {
            code.add(component.getAccessor());
            add(component.getGenericType(), component);
        }
    }

    private void addConverters(AnnotatedElement declaration) {
        ConvertedBy converted = declaration.getDeclaredAnnotation(ConvertedBy.class);
        if (converted != null) {
            for (Class<?> converter : converted.value()) {
                if (types.add(converter)) {
                    List.of(converter.getGenericInterfaces()).forEach(this::add);
                }
            }
        }
    }
}
