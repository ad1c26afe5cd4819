package dev.quorate.objects;

import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.objects.codec.Access;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Container;
import dev.quorate.objects.codec.Container.Order;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.UnfitException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The fields of an object that are its state. All are, but for {@code transient} ones, {@link Agreed}, and final ones that hold a
 * value which never changes.
 */
final class StateFields {
    private final Class<?> owner;
    private final SortedMap<String, StateField> fields = new TreeMap<>();

    /**
     * Finds them.
     *
     * @param example an object in its initial state
     * @throws UnfitException if there is one that cannot be part of a replicated state; names all of them
     */
    StateFields(Object example) {
        this.owner = example.getClass();
        List<String> mistakes = new ArrayList<>();
        for (Class<?> type = example.getClass(); type != Object.class; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                try {
                    stateField(field, example).ifPresent(this::add);
                } catch (UnfitException e) {
                    mistakes.add(type.getSimpleName() + "." + field.getName() + ": " + e.getMessage());
                }
            }
        }
        if (!mistakes.isEmpty()) {
            throw new UnfitException(String.join("\n", mistakes));
        }
    }

    private void add(StateField field) {
        if (fields.putIfAbsent(field.name(), field) != null) {
            throw new UnfitException("another field is known as " + field.name() + ": rename one");
        }
    }

    private static Optional<StateField> stateField(Field field, Object example) {
        int modifiers = field.getModifiers();
        if (Modifier.isStatic(modifiers)) {
            if (Modifier.isFinal(modifiers) || field.isSynthetic()) {
                return Optional.empty();
            }
            throw new UnfitException(
                    "static, so it is shared by all objects and in no snapshot: make it final, or not static");
        } else if (Modifier.isTransient(modifiers) || field.getType() == Agreed.class || StoredFields.isStored(field)) {
            return Optional.empty();
        } else if (field.isSynthetic()) {
            throw new UnfitException("its class captures its enclosing scope: make it a static or top-level class");
        }
        Access.open(field);
        boolean isFinal = Modifier.isFinal(modifiers);
        boolean isContainer =
                Collection.class.isAssignableFrom(field.getType()) || Map.class.isAssignableFrom(field.getType());
        if (isContainer) {
            if (!isFinal) {
                throw new UnfitException("make it final: a restored object fills the existing collection");
            }
            return container(field, StateField.get(field, example));
        }
        Codec<Object> codec = codec(field);
        if (!isFinal) {
            return Optional.of(new StateField.OfValue(field, codec));
        } else if (codec.isConstant()) {
            return Optional.empty();
        }
        throw new UnfitException("final, but what it holds may change: make it not final");
    }

    private static Codec<Object> codec(Field field) {
        try {
            return Codecs.of(field.getGenericType(), field);
        } catch (UnfitException e) {
            throw new UnfitException(e.getMessage() + "; or make it transient if it is not part of the state");
        }
    }

    private static Optional<StateField> container(Field field, Object value) {
        if (value == null) {
            throw new UnfitException("null: create the collection where the field is declared");
        } else if (Order.of(value) == Order.NONE) {
            throw new UnfitException("a " + value.getClass().getSimpleName()
                    + ", whose order may differ from machine to machine: use one with Tree or Linked in its name");
        }
        Codec<Object> elements = Codecs.ofElements(field);
        if (isFixed(value) && elements.isConstant()) {
            return Optional.empty();
        }
        String shape = field.getType().getSimpleName() + "<" + elements.shape() + ">";
        return Optional.of(
                value instanceof Map
                        ? filled(field, shape, new Container.OfMap<>(), elements)
                        : filled(field, shape, new Container.OfCollection<>(), elements));
    }

    /** Whether it is one like {@code List.of()}, to which nothing can be added. */
    private static boolean isFixed(Object container) {
        try {
            if (container instanceof Map<?, ?> map) {
                map.putAll(Map.of());
            } else {
                ((Collection<?>) container).addAll(List.of());
            }
            return false;
        } catch (UnsupportedOperationException e) {
            return true;
        }
    }

    @SuppressWarnings("unchecked") // The codec was made for what this container contains.
    private static <C, E> StateField filled(
            Field field, String shape, Container<C, E> container, Codec<Object> elements) {
        return new StateField.OfContainer<>(field, shape, container, new Runs<>((Codec<E>) elements));
    }

    /** Writes the state of an object: of each field its name, its type and what it holds. */
    void write(Object object, SnapshotWriter out) throws IOException {
        out.writeInt(fields.size());
        for (StateField field : fields.values()) {
            out.writeString(field.name());
            out.writeString(field.shape());
            field.write(object, out);
        }
    }

    /** Gives an object a state that was written. A field that was not there then keeps what it has. */
    void read(Object object, SnapshotReader in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readString();
            String shape = in.readString();
            try {
                reader(name, Shape.parse(shape)).read(object, in);
            } catch (UnfitException e) {
                throw new IOException("this version cannot read the stored field " + owner.getSimpleName() + "." + name
                        + ": " + e.getMessage());
            }
        }
    }

    /** Reads a field of another version. Throws an {@link UnfitException} if this one cannot. */
    StateField.Reader reader(String name, Shape written) {
        if (fields.containsKey(name)) {
            return fields.get(name).reader(written);
        } else if (!Names.isDropped(owner, name)) {
            throw new UnfitException("this version has no such plain field: rename it with @KnownAs, or name it in"
                    + " @Dropped. To move it to a stored collection, keep it until a method has moved its entries");
        }
        boolean isInRuns =
                written.kind() == Shape.Kind.GENERIC && !written.name().equals("Optional");
        return (object, in) -> {
            while (in.readByteArray().length > 0 && isInRuns) {
                // Discarded.
            }
        };
    }

    /** The name and the type of each field. */
    List<String> declarations() {
        return fields.values().stream()
                .map(field -> field.name() + " " + field.fullShape())
                .toList();
    }
}
