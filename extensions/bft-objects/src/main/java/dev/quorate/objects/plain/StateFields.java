package dev.quorate.objects.plain;

import dev.quorate.core.SnapshotReader;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Access;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.Version;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The fields of an object that are its state. All are, but for {@code transient} ones, those that the host provides, and final ones that hold a
 * value which never changes.
 */
@SuppressWarnings("ReferenceEquality") // It tracks objects by identity.
public final class StateFields {

    private final Class<?> owner;

    /** Of each field, its forms by their first service versions. */
    private final SortedMap<String, NavigableMap<Integer, StateField>> forms = new TreeMap<>();
    /** Whether there are transient fields. */
    private boolean hasCaches;
    /** Whether one of them may refer to a mutable element of the state. */
    private boolean mayCacheElements;

    /** A field whose collection is the same one in every instance; null if there is none. */
    private String sharedContainer;

    /**
     * Finds them.
     *
     * @param example an object in its initial state
     * @param other another one from the same supplier
     * @param helpers those of the example. They may have no state in plain fields
     * @param isStored whether a field holds a stored collection, an index or a helper
     * @param agreed the type of the fields that hold the agreed values
     * @throws UnfitException if there is one that cannot be part of a replicated state; names all of them
     */
    public StateFields(Object example, Object other, List<Object> helpers, Predicate<Field> isStored, Class<?> agreed) {
        this.owner = example.getClass();
        List<String> mistakes = new ArrayList<>();
        for (Object part : Stream.concat(Stream.of(example), helpers.stream()).toList()) {
            for (Class<?> type = part.getClass(); type != Object.class; type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    try {
                        if (isStored.test(field)) {
                            requireNew(example, other);
                        }
                        stateField(field, part, isStored.test(field) || field.getType() == agreed)
                                .ifPresent(each -> add(each, part, example, other));
                    } catch (UnfitException e) {
                        mistakes.add(type.getSimpleName() + "." + field.getName() + ": " + e.getMessage());
                    }
                }
            }
        }
        if (!mistakes.isEmpty()) {
            throw new UnfitException(String.join("\n", mistakes));
        }
    }

    /** All fields, with their types in a version of the service. On any thread. */
    private List<StateField> in(int version) {
        return forms.keySet().stream().map(name -> form(name, version)).toList();
    }

    private StateField form(String name, int version) {
        return forms.get(name).floorEntry(version).getValue();
    }

    /** Whether a version of the service has none of them. */
    public boolean isEmptyIn(int version) {
        return in(version).stream().allMatch(field -> field.since() > version);
    }

    private void add(StateField field, Object part, Object example, Object other) {
        if (part != example) {
            throw new UnfitException(
                    "a helper keeps its state in stored collections: use a StoredValue, or move the field to "
                            + owner.getSimpleName());
        }
        requireNew(example, other);
        if (field instanceof ContainerField) {
            requireOwn(field.field(), example);
            if (owner.isInstance(other) && Access.get(field.field(), example) == Access.get(field.field(), other)) {
                sharedContainer = field.label();
            }
        }
        Names.requireNotDropped(owner, field.name());
        if (forms.putIfAbsent(field.name(), Version.forms(field.since(), field::in)) != null) {
            throw new UnfitException("another field is known as " + field.name() + ": rename one");
        }
    }

    private void requireNew(Object example, Object other) {
        if (example == other) {
            throw new UnfitException(
                    "the supplier returns the same object each time, but a restore and a rollback need a"
                            + " new one: pass " + owner.getSimpleName()
                            + "::new, or a lambda that calls the constructor");
        }
    }

    private void requireOwn(Field field, Object example) {
        Object container = Access.get(field, example);
        if (container == Collections.emptyList()) {
            return; // It is shared, but never changes.
        }
        for (StateField each : in(Version.NEWEST)) {
            if (container == Access.get(each.field(), example)) {
                throw new UnfitException(
                        "it holds the same collection as " + each.label() + ": make one of them transient");
            }
        }
    }

    private Optional<StateField> stateField(Field field, Object example, boolean isProvided) {
        int modifiers = field.getModifiers();
        if (Modifier.isStatic(modifiers) || isProvided) {
            return Optional.empty();
        } else if (Modifier.isTransient(modifiers)) {
            hasCaches = true;
            mayCacheElements |= !holdsConstant(field);
            return Optional.empty();
        } else if (field.isSynthetic()) {
            throw new UnfitException("its class captures its enclosing scope: make it a static or top-level class");
        }
        Access.open(field);
        boolean isFinal = Modifier.isFinal(modifiers);
        if (isContainer(field)) {
            if (!isFinal) {
                throw new UnfitException("make it final: a restored object fills the existing collection");
            }
            return container(field, Access.get(field, example));
        }
        Codec<Object> codec = codec(field);
        if (!isFinal) {
            return Optional.of(new ValueField(field, codec));
        } else if (codec.isConstant()) {
            return Optional.empty();
        }
        throw new UnfitException("final, but its value is mutable and a restore must replace it: remove final");
    }

    private Codec<Object> codec(Field field) {
        try {
            return Codecs.of(field.getGenericType(), field, new Version(Version.NEWEST));
        } catch (UnfitException e) {
            throw new UnfitException(
                    e.getMessage() + "; or make it transient if it is a helper without state, a log or a metric");
        }
    }

    private static boolean isContainer(Field field) {
        return Collection.class.isAssignableFrom(field.getType()) || Map.class.isAssignableFrom(field.getType());
    }

    private static boolean holdsConstant(Field field) {
        try {
            return Codecs.of(field.getGenericType()).isConstant();
        } catch (UnfitException e) {
            return false;
        }
    }

    private static Optional<StateField> container(Field field, Object value) {
        if (value == null) {
            throw new UnfitException("null after construction: create the collection where the field is declared");
        }
        ContainerClasses.requireOrder(value);
        Codec<Object> elements = Codecs.ofElements(field, new Version(Version.NEWEST));
        if (ContainerClasses.isUnmodifiable(value) && elements.isConstant()) {
            return Optional.empty();
        }
        ContainerClasses.requireRestorable(value);
        return Optional.of(new ContainerField(field, elements, value instanceof Map));
    }

    /** A field whose collection all instances share, so that filling one instance would change the others. */
    public Optional<String> sharedContainer() {
        return Optional.ofNullable(sharedContainer);
    }

    /** Whether the object has transient fields. */
    public boolean hasCaches() {
        return hasCaches;
    }

    /** Whether a transient field may refer to a mutable element of the state. */
    public boolean mayCacheElements() {
        return mayCacheElements;
    }

    /** Begins to track a new object. Throws an {@link UnfitException} if its initial state could not be restored. */
    public PlainState initial(Object object) {
        in(Version.NEWEST).forEach(field -> RoundTrip.requireSameAtAllLevels(field.elements(object)));
        return PlainState.of(this::in, Version.NEWEST, object, Map.of());
    }

    /** Gives a new object a state that was written. A field that was not there then keeps what it has. */
    public PlainState read(Object object, SnapshotReader in) throws IOException {
        Map<String, PlainState.Stored> stored = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readString();
            String shape = in.readString();
            try {
                List<Object> elements =
                        reader(name, Shape.parse(shape), in.serviceVersion()).read(in);
                if (forms.containsKey(name)) {
                    stored.put(
                            name,
                            new PlainState.Stored(
                                    elements,
                                    !form(name, in.serviceVersion()).shape().equals(shape)));
                }
            } catch (UnfitException e) {
                boolean growsLater = forms.containsKey(name) && forms.get(name).lastKey() > in.serviceVersion();
                throw new IOException("this version cannot read the stored field " + owner.getSimpleName() + "." + name
                        + ": " + e.getMessage()
                        + (growsLater ? ". If @SinceVersion marks that part as later, remove the mark instead" : ""));
            }
        }
        try {
            return PlainState.of(this::in, in.serviceVersion(), object, stored);
        } catch (UnfitException e) {
            throw new IOException("this version cannot restore " + e.getMessage());
        }
    }

    /** Throws an {@link UnfitException} if this version cannot read a field of another one. */
    public void requireReadable(String name, Shape written) {
        var _ = reader(name, written, Version.NEWEST);
    }

    private StateField.Reader reader(String name, Shape written, int version) {
        if (forms.containsKey(name)) {
            return form(name, version).reader(written);
        } else if (!Names.isDropped(owner, name)) {
            throw new UnfitException("this version has no such plain field: rename it with @KnownAs, or name it in"
                    + " @Dropped. To move it to a stored collection, keep it until a method has moved its entries");
        }
        boolean isInRuns =
                written.kind() == Shape.Kind.GENERIC && !written.name().equals("Optional");
        return in -> {
            while (in.readByteArray().length > 0 && isInRuns) {
                // Discarded.
            }
            return List.of();
        };
    }

    /** The name and the type of each field that a version of the service has. */
    public List<String> declarations(int version) {
        return in(version).stream()
                .filter(field -> field.since() <= version)
                .map(field -> field.name() + " " + field.fullShape())
                .toList();
    }
}
