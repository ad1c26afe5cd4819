package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Makes a record from the components of another version. What these lack gets its default: from a constructor that leaves it out,
 * or else empty if it is an {@code Optional}.
 */
public final class RecordMaker {
    private final RecordCodec<?> codec;
    private final String name;
    private final List<String> written;
    /** Null if no component is left to a constructor. */
    private final Constructor<?> constructor;
    /** For each parameter, which of the written components it takes; -1 for an empty {@code Optional}. */
    private final int[] sources;
    /** For each parameter, which of the record's components it is. */
    private final int[] targets;

    private final boolean isChosenByClient;
    private final boolean mayDraw;

    /**
     * @param written the names of the other version's components
     * @param isChosenByClient whether a client has said which components there are
     */
    RecordMaker(RecordCodec<?> codec, List<String> written, boolean isChosenByClient, boolean usesStoredNames) {
        this.name = codec.name(usesStoredNames);
        this.codec = codec;
        this.written = written;
        this.isChosenByClient = isChosenByClient;
        this.mayDraw = isChosenByClient && PlainConstructors.mayDraw(codec.type());
        List<RecordComponent> all = codec.declared();
        List<RecordComponent> taken = parameters(codec.type(), all, each -> written.contains(Names.of(each)));
        List<RecordComponent> lacking = new ArrayList<>(all);
        lacking.removeAll(taken);
        this.constructor = lacking.isEmpty()
                ? null
                : constructor(codec.type(), taken)
                        .orElseThrow(() -> noDefault(lacking.stream()
                                .map(each -> usesStoredNames ? Names.of(each) : each.getName())
                                .toList()));
        if (isChosenByClient && taken.size() < all.size() && !PlainConstructors.mayGiveDefaults(constructor)) {
            throw new UnfitException(
                    "the constructor of " + name + " with " + taken.size()
                            + " parameters may give each replica other defaults. If it is deterministic, mark it with @Defaults. Otherwise the client has to send all components");
        }
        this.sources =
                taken.stream().mapToInt(each -> written.indexOf(Names.of(each))).toArray();
        this.targets = taken.stream().mapToInt(all::indexOf).toArray();
    }

    /** Makes records from the components of an earlier service version. Throws an {@link UnfitException} if replicas may get different defaults. */
    static BiFunction<Object[], DefaultsBudget, Object> ofEarlierForm(RecordCodec<?> newest, List<String> written) {
        RecordMaker maker = new RecordMaker(newest, written, true, false);
        if (maker.constructor == null && maker.mayDraw) {
            throw new UnfitException(
                    "the constructor of " + maker.name + " is @LocalEffectsOnly, so it cannot give defaults:"
                            + " add a deterministic one without the new components, and mark it with @Defaults");
        }
        int[] since = newest.declared().stream().mapToInt(Version::since).toArray();
        return (values, defaults) -> maker.withDefaults(values, since, defaults);
    }

    /** The parameters of the constructor that makes a record from the components of a service version. */
    public static List<RecordComponent> parametersIn(Class<?> type, Version version) {
        return parameters(type, List.of(type.getRecordComponents()), version::has);
    }

    private static List<RecordComponent> parameters(
            Class<?> type, List<RecordComponent> all, Predicate<RecordComponent> isGiven) {
        List<RecordComponent> given = all.stream().filter(isGiven).toList();
        return constructor(type, given).isPresent()
                ? given
                : all.stream()
                        .filter(isGiven.or(each -> each.getType() == Optional.class))
                        .toList();
    }

    /** The accessible constructor that takes exactly these components. */
    public static Optional<Constructor<?>> constructor(Class<?> type, List<RecordComponent> components) {
        try {
            Constructor<?> found = type.getDeclaredConstructor(
                    components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
            return takes(found, components) ? Optional.of(Access.open(found)) : Optional.empty();
        } catch (NoSuchMethodException e) {
            return Optional.empty();
        }
    }

    /** Some compilers write no generic types for a compact constructor. It is the canonical one, and so it fits. */
    private static boolean takes(Constructor<?> constructor, List<RecordComponent> components) {
        return components.size() == constructor.getDeclaringClass().getRecordComponents().length
                || Arrays.stream(constructor.getParameters())
                        .map(Parameter::getParameterizedType)
                        .toList()
                        .equals(components.stream()
                                .map(RecordComponent::getGenericType)
                                .toList());
    }

    private UnfitException noDefault(List<String> lacking) {
        return new UnfitException(name + " has no default for " + String.join(", ", lacking)
                + ": add a constructor that takes only the other components, or use Optional");
    }

    /** @param values of the written components */
    Object make(Object[] values, DefaultsBudget defaults) {
        Object[] arguments = arguments(values);
        Object made = constructor == null ? codec.create(arguments) : RecordCodec.create(constructor, arguments);
        if (mayDraw) {
            requireNothingDrawn(made, arguments);
        }
        if (arguments.length < codec.names().size()) {
            requireKept(codec, made, values);
            return isChosenByClient ? asIfSent(codec, made, defaults) : made;
        }
        return made;
    }

    private Object[] arguments(Object[] values) {
        Object[] arguments = new Object[sources.length];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = sources[i] < 0 ? Optional.empty() : values[sources[i]];
        }
        return arguments;
    }

    /** Passes the values to the canonical constructor, as the code without the other components did. Unlike {@link #make}, it accepts what a constructor changes. */
    private Object withDefaults(Object[] values, int[] since, DefaultsBudget defaults) {
        Object[] all = constructor == null
                ? arguments(values)
                : codec.valuesOf(RecordCodec.create(constructor, arguments(values)));
        for (int i = 0; i < all.length; i++) {
            int source = written.indexOf(codec.names().get(i));
            if (source >= 0) {
                all[i] = values[source];
            } else {
                defaults.spend(1 + elementsIn(all[i]), since[i]);
                all[i] =
                        constructor == null ? all[i] : codec.components().get(i).readBack(all[i]);
            }
        }
        return codec.create(all);
    }

    private static int elementsIn(Object value) {
        return value instanceof Collection || value instanceof Map
                ? Trees.keys(value).size()
                : 0;
    }

    /** A call of the present shape is refused if a constructor changes anything. One of another shape may need that change. */
    private void requireNothingDrawn(Object made, Object[] arguments) {
        Object[] components = codec.valuesOf(made);
        for (int i = 0; i < arguments.length; i++) {
            Codec<Object> component = codec.components().get(targets[i]);
            if (!Arrays.equals(component.encode(arguments[i]), component.encode(components[targets[i]]))) {
                throw new UnfitException("the constructor of " + name
                        + " draws a random number or reads the clock, and has changed "
                        + codec.names().get(targets[i]) + ": the client has to send a value that it keeps");
            }
        }
    }

    /** A default such as {@code Set.of(a, b)} has another order in each process. One that was written and read has not. */
    private <T> T asIfSent(RecordCodec<T> record, Object made, DefaultsBudget defaults) {
        Object[] components = record.valuesOf(made);
        for (int i = 0; i < components.length; i++) {
            if (!written.contains(record.names().get(i))) {
                defaults.spend(elementsIn(components[i]), 0);
            }
        }
        return record.readBack(record.type().cast(made));
    }

    /** A constructor is found by the types of its parameters, so it may be one for other components, or for another order. */
    private <T> void requireKept(RecordCodec<T> record, Object made, Object[] values) {
        Object[] components = record.valuesOf(made);
        for (int i = 0; i < components.length; i++) {
            int source = written.indexOf(record.names().get(i));
            components[i] = source < 0 ? components[i] : values[source];
        }
        if (!Arrays.equals(
                record.encode(record.create(components)),
                record.encode(record.type().cast(made)))) {
            throw new IllegalArgumentException(
                    "the constructor that gives " + record.type().getSimpleName()
                            + " its defaults changes other components: let it take these in their order, and pass them on");
        }
    }
}
