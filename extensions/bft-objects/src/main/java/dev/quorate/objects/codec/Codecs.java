package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Container.OfCollection;
import dev.quorate.objects.codec.Container.OfMap;
import dev.quorate.objects.evolution.ConvertedBy;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Makes the {@link Codec} of a declared type, or says why there is none. */
public final class Codecs {
    private static final Set<Class<?>> LISTS =
            Set.of(List.class, Collection.class, SequencedCollection.class, ArrayList.class);
    private static final Set<Class<?>> DEQUES = Set.of(Deque.class, ArrayDeque.class);
    private static final Set<Class<?>> SORTED_SETS = Set.of(SortedSet.class, NavigableSet.class, TreeSet.class);
    private static final Set<Class<?>> SORTED_MAPS = Set.of(SortedMap.class, NavigableMap.class, TreeMap.class);

    /** No program below level 9 has these types. They have the shapes of a list and of the linked classes. */
    static final Set<Class<?>> SEQUENCED = Set.of(SequencedCollection.class, SequencedSet.class, SequencedMap.class);

    /** What the type variables of the records around stand for. */
    private final Map<TypeVariable<?>, Type> variables = new HashMap<>();
    /** The records and interfaces around: none may contain itself. */
    private final List<Class<?>> around;

    /** Whether containers are read as unmodifiable ones. */
    private final boolean isFrozen;

    private final Version version;

    private Codecs(List<Class<?>> around, boolean isFrozen, Version version) {
        this.version = version;
        this.around = around;
        this.isFrozen = isFrozen;
    }

    /**
     * The codec of a type as it is declared: records, enums, sealed interfaces of these, numbers, text, time, {@code byte[]},
     * and collections, maps and {@code Optional} of all that.
     *
     * @throws UnfitException if values of that type cannot be written, or not identically everywhere; says which part,
     *     and what to use instead
     */
    public static Codec<Object> of(Type type) {
        return of(type, new Version(Version.NEWEST));
    }

    /** The codec of a type as it is in a version of the service. */
    public static Codec<Object> of(Type type, Version version) {
        return new Codecs(List.of(), false, version).codec(type);
    }

    /** The codec for a class. */
    public static <T> Codec<T> of(Class<T> type) {
        return cast(of((Type) type));
    }

    /** The codec for a field or a parameter, which may name converters. */
    public static Codec<Object> of(Type type, AnnotatedElement declaration, Version version) {
        return new Codecs(List.of(), false, version).codec(type, declaration);
    }

    /** The codec for the values of a stored collection, which are read as immutable ones. */
    public static Codec<Object> ofImmutable(Type type, AnnotatedElement declaration, Version version) {
        Codec<Object> codec = new Codecs(List.of(), true, version).codec(type, declaration);
        if (declaration.isAnnotationPresent(ConvertedBy.class)) {
            ((Converting) codec).requireNoticeable();
        }
        return codec;
    }

    /** The codec for the elements of the container in a field. */
    public static Codec<Object> ofElements(Field field, Version version) {
        Codecs codecs = new Codecs(List.of(), false, version);
        Type[] arguments = typeArguments(field);
        return arguments.length == 1
                ? codecs.codec(arguments[0], field)
                : cast(new EntryCodec<>(codecs.key(arguments[0]), codecs.codec(arguments[1], field)));
    }

    /** The wrapper class of a primitive type. Any other type stays as it is. */
    public static Type boxed(Type type) {
        return type instanceof Class<?> simple
                ? MethodType.methodType(simple).wrap().returnType()
                : type;
    }

    /** {@code T} for {@code ? extends T}. Any other type stays as it is. */
    private static Type withoutWildcard(Type type) {
        return type instanceof WildcardType wildcard && wildcard.getUpperBounds()[0] != Object.class
                ? wildcard.getUpperBounds()[0]
                : type;
    }

    /** The type arguments of a field's declared type. */
    public static Type[] typeArguments(Field field) {
        if (!(field.getGenericType() instanceof ParameterizedType generic)) {
            throw new UnfitException("it is a raw type: declare it with its type arguments");
        }
        return generic.getActualTypeArguments();
    }

    @SuppressWarnings("unchecked") // The codec was made for that type.
    private static <T> Codec<T> cast(Codec<?> codec) {
        return (Codec<T>) codec;
    }

    private Codec<Object> codec(Type type, AnnotatedElement declaration) {
        return converting(codec(type), type, declaration);
    }

    private Codec<Object> converting(Codec<Object> codec, Type type, AnnotatedElement declaration) {
        ConvertedBy converted = declaration.getDeclaredAnnotation(ConvertedBy.class);
        if (converted == null) {
            return codec;
        }
        // The earlier type of a record cannot contain the present one.
        Codecs earlier = declaration instanceof Class<?> own ? inside(own) : this;
        return new Converting(
                codec,
                Arrays.stream(converted.value())
                        .map(each -> Converting.Converter.of(each, type, earlier::codec))
                        .toList());
    }

    private Codec<Object> codec(Type declared) {
        Type type = withoutWildcard(declared);
        return switch (type) {
            case Class<?> simple -> converting(of(simple, new Type[0]), simple, simple);
            case ParameterizedType generic -> {
                Class<?> raw = (Class<?>) generic.getRawType();
                yield converting(of(raw, generic.getActualTypeArguments()), generic, raw);
            }
            case TypeVariable<?> variable when variables.containsKey(variable) -> codec(variables.get(variable));
            default -> throw new UnfitException(type.getTypeName() + " is not a concrete type: name a type");
        };
    }

    private Codec<Object> of(Class<?> type, Type[] arguments) {
        Codec<?> scalar = Scalars.of(type);
        if (scalar != null) {
            return cast(scalar);
        } else if (type.isEnum()) {
            return nullable(new EnumCodec(type, version));
        } else if (type.isRecord()) {
            return nullable(record(type, arguments));
        } else if (type.isSealed() && type.isInterface()) {
            return nullable(sealed(type, arguments));
        } else if (type.getTypeParameters().length != arguments.length) {
            throw new UnfitException(type.getSimpleName() + " is a raw type: declare it with its type arguments");
        } else if (type == Optional.class) {
            return nullable(new OptionalCodec(codec(arguments[0])));
        } else if (Collection.class.isAssignableFrom(type) && arguments.length == 1) {
            return container(type, collection(type, arguments));
        } else if (Map.class.isAssignableFrom(type)) {
            return container(type, map(type, arguments));
        }
        throw new UnfitException(type.getSimpleName() + " " + Hints.instead(type));
    }

    private static Codec<Object> nullable(Codec<?> codec) {
        return cast(new Nullable<>(codec));
    }

    private Codec<Object> container(Class<?> type, Codec<?> codec) {
        if (!isFrozen) {
            return nullable(codec);
        } else if (!Frozen.TYPES.contains(type)) {
            throw new UnfitException(type.getSimpleName()
                    + " can be changed, and stored values are immutable: use List, Set, SortedSet, Map or SortedMap");
        }
        return new Frozen(nullable(codec));
    }

    private Codecs inside(Class<?> type) {
        if (around.contains(type)) {
            throw new UnfitException(type.getSimpleName() + " contains itself: refer to others by a key");
        }
        List<Class<?>> outer = new ArrayList<>(around);
        outer.add(type);
        return new Codecs(outer, isFrozen, version);
    }

    private <T> RecordCodec<T> record(Class<T> type, Type[] arguments) {
        Codecs inner = inside(type);
        inner.variables.putAll(variables);
        for (int i = 0; i < arguments.length; i++) {
            Type argument = arguments[i];
            inner.variables.put(type.getTypeParameters()[i], resolved(argument));
        }
        List<Codec<Object>> components = new ArrayList<>();
        List<RecordComponent> present =
                Arrays.stream(type.getRecordComponents()).filter(version::has).toList();
        for (RecordComponent component : present) {
            try {
                components.add(inner.codec(component.getGenericType(), component));
            } catch (UnfitException e) {
                throw new UnfitException(type.getSimpleName() + "." + component.getName() + ": " + e.getMessage());
            }
        }
        if (present.size() == type.getRecordComponents().length) {
            return new RecordCodec<>(type, present, components, Optional.empty());
        }
        Codecs newest = new Codecs(around, isFrozen, new Version(Version.NEWEST));
        newest.variables.putAll(variables);
        return new RecordCodec<>(type, present, components, Optional.of(newest.record(type, arguments)));
    }

    private Type resolved(Type declared) {
        Type argument = withoutWildcard(declared);
        return argument instanceof TypeVariable<?> variable ? variables.getOrDefault(variable, argument) : argument;
    }

    /** Notes what the type variables of a permitted type stand for: that of {@code Ok<T> implements Result<T>} in a {@code Result<Long>}. */
    private void bind(Class<?> permitted, Class<?> sealed, Type[] arguments) {
        for (Type each : permitted.getGenericInterfaces()) {
            if (each instanceof ParameterizedType generic && generic.getRawType() == sealed) {
                for (int i = 0; i < arguments.length; i++) {
                    if (generic.getActualTypeArguments()[i] instanceof TypeVariable<?> variable) {
                        variables.put(variable, resolved(arguments[i]));
                    }
                }
            }
        }
    }

    private Codec<?> sealed(Class<?> type, Type[] arguments) {
        Codecs inner = inside(type);
        inner.variables.putAll(variables);
        List<Class<?>> permitted = Arrays.stream(type.getPermittedSubclasses())
                .filter(version::has)
                .toList();
        permitted.forEach(each -> inner.bind(each, type, arguments));
        return new SealedCodec<>(
                Names.of(type),
                permitted,
                permitted.stream().map(each -> inner.codec(each)).toList());
    }

    private Codec<?> collection(Class<?> type, Type[] arguments) {
        Codec<Object> element = LISTS.contains(type) || DEQUES.contains(type) ? codec(arguments[0]) : key(arguments[0]);
        if (LISTS.contains(type)) {
            boolean maySort = type.isAssignableFrom(TreeSet.class);
            return collection("List", type, element, maySort ? TreeSet::new : ArrayList::new, ArrayList::new);
        } else if (DEQUES.contains(type)) {
            return collection("Deque", type, element, ArrayDeque::new, ArrayDeque::new);
        } else if (SORTED_SETS.contains(type)) {
            return collection("SortedSet", type, element, TreeSet::new, TreeSet::new);
        } else if (type == Set.class) {
            return collection("Set", type, element, TreeSet::new, LinkedHashSet::new);
        } else if (type == SequencedSet.class) {
            return collection("LinkedHashSet", type, element, TreeSet::new, LinkedHashSet::new);
        } else if (type == LinkedHashSet.class) {
            return collection("LinkedHashSet", type, element, LinkedHashSet::new, LinkedHashSet::new);
        }
        throw new UnfitException(type.getSimpleName() + " " + Hints.instead(type));
    }

    private static Codec<Collection<Object>> collection(
            String name,
            Class<?> type,
            Codec<Object> element,
            Supplier<Collection<Object>> sorted,
            Supplier<Collection<Object>> listed) {
        return new ContainerCodec<>(name, type, new OfCollection<>(), element, sorted, listed);
    }

    private Codec<?> map(Class<?> type, Type[] arguments) {
        if (SORTED_MAPS.contains(type)) {
            return map("SortedMap", type, arguments, TreeMap::new, TreeMap::new);
        } else if (type == Map.class) {
            return map("Map", type, arguments, TreeMap::new, LinkedHashMap::new);
        } else if (type == SequencedMap.class) {
            return map("LinkedHashMap", type, arguments, TreeMap::new, LinkedHashMap::new);
        } else if (type == LinkedHashMap.class) {
            return map("LinkedHashMap", type, arguments, LinkedHashMap::new, LinkedHashMap::new);
        }
        throw new UnfitException(type.getSimpleName() + " " + Hints.instead(type));
    }

    private Codec<Map<Object, Object>> map(
            String name,
            Class<?> type,
            Type[] arguments,
            Supplier<Map<Object, Object>> sorted,
            Supplier<Map<Object, Object>> listed) {
        Codec<Map.Entry<Object, Object>> entry = new EntryCodec<>(key(arguments[0]), codec(arguments[1]));
        return new ContainerCodec<>(name, type, new OfMap<>(), entry, sorted, listed);
    }

    /**
     * The codec of an element of a set, or of a map's key. It has to be comparable: a client could send many keys with one hash
     * code, among which a hash map finds one quickly only if it can compare them.
     */
    private Codec<Object> key(Type type) {
        Codec<Object> codec = codec(type);
        Type known = resolved(type);
        Class<?> raw = (Class<?>) (known instanceof ParameterizedType generic ? generic.getRawType() : known);
        if (!Comparable.class.isAssignableFrom(raw)) {
            throw new UnfitException(raw.getSimpleName() + " is a key, but has no order: let it implement Comparable<"
                    + raw.getSimpleName() + ">");
        }
        return codec;
    }
}
