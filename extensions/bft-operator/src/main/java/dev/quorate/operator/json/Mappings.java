package dev.quorate.operator.json;

import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.RecordMaker;
import dev.quorate.objects.codec.Version;
import dev.quorate.objects.evolution.KnownAs;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Makes the {@link Mapping} of each type that replicated objects allow, and collects the schemas that have names. For one thread. */
public final class Mappings {
    private static final Set<Class<?>> PLAIN_VALUES = Set.of(
            String.class, byte[].class, Boolean.class, Integer.class, Long.class, Double.class, UUID.class, Void.class);
    private static final Set<Class<?>> PLAIN_CONTAINERS = Set.of(Optional.class, List.class, Set.class);

    private final Map<JsonType, Mapping> named = new HashMap<>();
    private final ObjectNode schemas = Json.object();
    private final ObjectNode renamed = Json.object();
    private boolean hasChoices;

    /** Whether a type consists only of Java's simplest ones, which run no code of the application and have short JSON. */
    public static boolean isPlain(Type declared) {
        JsonType type = JsonType.of(declared);
        if (type.raw() == Map.class) {
            return type.arguments().getFirst().raw() == String.class
                    && isPlain(type.arguments().getLast());
        } else if (PLAIN_CONTAINERS.contains(type.raw())) {
            return isPlain(type.arguments().getFirst());
        }
        return type.raw().isPrimitive() || PLAIN_VALUES.contains(type.raw());
    }

    /** The schemas to which those of the mappings refer, by name. Others may be added. */
    public ObjectNode schemas() {
        return schemas;
    }

    /**
     * The stored names of those parts of a method's result and exceptions that a receipt names differently, as in {@code {"Status.SETTLED": "PAID"}},
     * or that it lacks below some service version. For enums and sealed types, even an empty list helps: it rules out a rename.
     */
    public static Optional<ObjectNode> storedNames(
            Type result, Map<Class<? extends Exception>, List<Field>> exceptions) {
        Mappings used = new Mappings();
        var _ = List.of(used.of(result), used.exceptions(exceptions));
        exceptions.keySet().forEach(type -> used.noteName("", type.getSimpleName(), type));
        return Optional.of(used.renamed).filter(names -> used.hasChoices || !names.isEmpty());
    }

    private void noteName(String owner, String name, AnnotatedElement element) {
        KnownAs stored = element.getDeclaredAnnotation(KnownAs.class);
        boolean isAdded = element instanceof RecordComponent && Version.since(element) > 0;
        if (stored != null || isAdded) {
            renamed.put(owner + "." + name, stored == null ? name : stored.value());
        }
    }

    public Mapping of(Type declared) {
        JsonType type = JsonType.of(declared);
        Mapping present = withoutNull(type.with(JsonType.Nullness.NON_NULL));
        if (present.absence() == Mapping.Absence.EMPTY || type.raw() == Void.class) {
            return present;
        }
        return switch (type.nullness()) {
            case NON_NULL -> present;
            case NULLABLE -> present.orNull(Mapping.Absence.OPTIONAL_NULL);
            case UNSPECIFIED -> present.orNull(Mapping.Absence.NULL);
        };
    }

    private Mapping withoutNull(JsonType type) {
        Class<?> raw = type.raw();
        hasChoices |= raw.isEnum() || (raw.isInterface() && raw.isSealed());
        if (raw.isEnum()) {
            Stream.of(raw.getFields()).forEach(constant -> noteName(Names.of(raw), constant.getName(), constant));
        }
        Optional<Mapping> scalar = Scalars.of(raw);
        if (scalar.isPresent()) {
            return scalar.get();
        } else if (raw.isRecord() || raw.isSealed()) {
            return named.containsKey(type)
                    ? named.get(type)
                    : name(type, raw.isRecord() ? ofRecord(type) : ofSealed(type));
        } else if (raw == Optional.class) {
            return Composites.optional(of(firstOf(type)));
        } else if (Collection.class.isAssignableFrom(raw)) {
            return Composites.array(of(type.arguments().getLast()), () -> collection(raw));
        } else if (Map.class.isAssignableFrom(raw)) {
            // Sorted, so that a retried call is the same call even if its caller lists the keys in another order.
            Supplier<Map<Object, Object>> empty =
                    raw == LinkedHashMap.class || raw == SequencedMap.class ? LinkedHashMap::new : TreeMap::new;
            return firstOf(type).raw() == String.class
                    ? Composites.dictionary(of(type.arguments().getLast()), empty)
                    : Composites.entries(of(firstOf(type)), of(type.arguments().getLast()), empty);
        }
        throw new IllegalArgumentException(
                raw.getName() + " has no JSON: use a type that docs/build/gateway-clients.md lists");
    }

    /** The content of an {@code Optional}, or the key of a map. */
    private static JsonType firstOf(JsonType type) {
        return type.arguments().getFirst().with(JsonType.Nullness.NON_NULL);
    }

    private static Collection<Object> collection(Class<?> type) {
        if (Set.class.isAssignableFrom(type)) {
            return type == LinkedHashSet.class || type == SequencedSet.class ? new LinkedHashSet<>() : new TreeSet<>();
        }
        return Deque.class.isAssignableFrom(type) ? new ArrayDeque<>() : new ArrayList<>();
    }

    /** An object with these members, in their order. In Java, it is an array of their values. */
    public Mapping object(Map<String, Type> members) {
        Map<String, Mapping> mappings = new LinkedHashMap<>();
        members.forEach((name, type) -> mappings.put(name, of(type)));
        return Composites.object(mappings);
    }

    /** The first components of a record, without its last one. In Java, they are an array. */
    public Mapping prefix(Type record) {
        List<Mapping> all = components(JsonType.of(record)).values().stream()
                .map(component -> of(JsonType.of(component).with(JsonType.Nullness.NON_NULL)))
                .toList();
        return Composites.firstOf(all.subList(0, all.size() - 1));
    }

    /** One of these exceptions, with its accessible fields. It is only written. */
    public Mapping exceptions(Map<Class<? extends Exception>, List<Field>> declared) {
        Map<Class<?>, Mapping> classes = new LinkedHashMap<>();
        declared.forEach((type, fields) -> {
            Map<String, Field> visible = new LinkedHashMap<>();
            fields.forEach(field -> visible.putIfAbsent(field.getName(), field));
            Map<String, Type> members = new LinkedHashMap<>();
            visible.forEach((name, field) -> members.put(name, JsonType.declared(field.getAnnotatedType(), field)));
            classes.put(
                    type,
                    object(members)
                            .as(
                                    values -> values,
                                    thrown -> visible.values().stream()
                                            .map(field -> reflect(() -> field.get(thrown)))
                                            .toArray()));
        });
        return Composites.choice(classes);
    }

    private static Map<String, Type> components(JsonType record) {
        Map<String, Type> members = new LinkedHashMap<>();
        for (RecordComponent component : record.raw().getRecordComponents()) {
            members.put(component.getName(), record.typeOf(component));
        }
        return members;
    }

    /** A caller may leave out what later service versions have added. It is read in the oldest form that has all its members. */
    private Mapping ofRecord(JsonType type) {
        Stream.of(type.raw().getRecordComponents())
                .forEach(each -> noteName(Names.of(type.raw()), each.getName(), each));
        NavigableMap<Integer, Mapping> forms =
                Version.forms(0, version -> ofRecord(type, RecordMaker.parametersIn(type.raw(), version)));
        Mapping newest = forms.lastEntry().getValue();
        if (forms.size() == 1) {
            return newest;
        }
        ObjectNode schema = forms.get(0)
                .schema()
                .deepCopy()
                .set("properties", newest.schema().get("properties"));
        return new Mapping(
                schema,
                json -> forms.values().stream()
                        .filter(form -> json.properties().stream()
                                .allMatch(given ->
                                        form.schema().path("properties").has(given.getKey())))
                        .findFirst()
                        .orElse(newest)
                        .read(json),
                newest.writer());
    }

    private Mapping ofRecord(JsonType type, List<RecordComponent> components) {
        List<Method> accessors =
                components.stream().map(each -> open(each.getAccessor())).toList();
        Constructor<?> constructor =
                RecordMaker.constructor(type.raw(), components).orElseThrow();
        Map<String, Type> members = components(type);
        members.keySet()
                .retainAll(components.stream().map(RecordComponent::getName).toList());
        return object(members)
                .as(
                        values -> reflect(() -> constructor.newInstance((Object[]) values)),
                        record -> accessors.stream()
                                .map(accessor -> reflect(() -> accessor.invoke(record)))
                                .toArray());
    }

    private Mapping ofSealed(JsonType type) {
        Map<Class<?>, Mapping> classes = new LinkedHashMap<>();
        for (Class<?> permitted : type.raw().getPermittedSubclasses()) {
            noteName(Names.of(type.raw()), permitted.getSimpleName(), permitted);
            classes.put(permitted, of(type.narrowedTo(permitted)));
        }
        return Composites.choice(classes);
    }

    /** Generators make a type of each named schema. */
    private Mapping name(JsonType type, Mapping mapping) {
        String name = nameOf(type);
        for (int i = 2; schemas.has(name); i++) {
            name = nameOf(type) + i;
        }
        schemas.set(name, mapping.schema());
        named.put(type, new Mapping(Json.reference(name), mapping.reader(), mapping.writer()));
        return named.get(type);
    }

    private static String nameOf(JsonType type) {
        return type.raw().getSimpleName().replace("[]", "s").replaceAll("\\W", "_")
                + type.arguments().stream().map(each -> "_" + nameOf(each)).collect(Collectors.joining());
    }

    /** Makes a member of the application accessible. */
    public static <M extends AccessibleObject> M open(M member) {
        if (!member.trySetAccessible()) {
            throw new IllegalArgumentException(
                    member + " is closed to reflection: let module-info.java open its package");
        }
        return member;
    }

    /** An access by reflection. */
    @FunctionalInterface
    public interface Reflection<T> {
        T get() throws ReflectiveOperationException;
    }

    /** What the application throws, such as a record that refuses its values, becomes an {@link IllegalArgumentException}. */
    public static <T> T reflect(Reflection<T> access) {
        try {
            return access.get();
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(
                    Objects.toString(e.getCause().getMessage(), e.getCause().toString()), e);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
