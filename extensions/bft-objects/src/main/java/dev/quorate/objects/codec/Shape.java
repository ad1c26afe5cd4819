package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * A type as it is described in stores and calls. It says how the bytes of a value are laid out, so a version that no longer has the
 * type can still read them.
 *
 * @param labels the names of a record's components, or the constants of an enum
 * @param parts the types of a record's components, the permitted types of a sealed interface, or the type arguments
 */
public record Shape(Kind kind, String name, List<String> labels, List<Shape> parts) {
    public enum Kind {
        /** {@code long}, {@code String}, or an enum whose constants are not listed. */
        SIMPLE("", "", ""),
        /** {@code Status[OPEN, PAID]} */
        ENUM("[", ", ", "]"),
        /** {@code Map<String, Long>} */
        GENERIC("<", ", ", ">"),
        /** {@code Order(to String, cents long)} */
        RECORD("(", ", ", ")"),
        /** {@code Event{Opened() | Paid(cents long)}} */
        SEALED("{", " | ", "}");

        final String open;
        final String separator;
        final String close;

        Kind(String open, String separator, String close) {
            this.open = open;
            this.separator = separator;
            this.close = close;
        }
    }

    /** Throws an {@link UnfitException} if the text is no shape. */
    public static Shape parse(String text) {
        return new ShapeParser(text).whole();
    }

    /** The shape of a primitive's wrapper class. Any other shape stays as it is. */
    static String boxed(String shape) {
        return switch (shape) {
            case "int" -> "Integer";
            case "char" -> "Character";
            case "boolean", "byte", "short", "long", "float", "double" ->
                Character.toUpperCase(shape.charAt(0)) + shape.substring(1);
            default -> shape;
        };
    }

    /** A name with type arguments. */
    public static Shape generic(String name, List<Shape> arguments) {
        return new Shape(Kind.GENERIC, name, List.of(), arguments);
    }

    /** The shape of a codec. Unlike {@link Codec#shape}, it lists the constants of enums. */
    public static Shape of(Codec<?> codec) {
        return switch (codec) {
            case Wrapper<?> wrapper -> of(wrapper.codec());
            case Nullable<?> nullable -> of(nullable.codec());
            case EnumCodec enumeration -> new Shape(Kind.ENUM, codec.shape(), enumeration.names(), List.of());
            case RecordCodec<?> record ->
                new Shape(Kind.RECORD, Names.of(record.type()), record.names(), ofAll(record.components()));
            case SealedCodec<?> sealed -> new Shape(Kind.SEALED, sealed.name(), List.of(), ofAll(sealed.codecs()));
            case OptionalCodec optional -> generic(OptionalCodec.NAME, List.of(of(optional.content())));
            case ContainerCodec<?, ?> container -> ofContainer(container.name(), container.element());
            default -> new Shape(Kind.SIMPLE, codec.shape(), List.of(), List.of());
        };
    }

    /** The shape of a collection, or of a map if the elements are entries. */
    public static Shape ofContainer(String name, Codec<?> elements) {
        return generic(
                name,
                elements instanceof EntryCodec<?, ?> entry
                        ? List.of(of(entry.key()), of(entry.value()))
                        : List.of(of(elements)));
    }

    private static List<Shape> ofAll(List<? extends Codec<?>> codecs) {
        return codecs.stream().map(Shape::of).toList();
    }

    /** This shape without the constants of enums, as in {@link Codec#shape}. */
    public Shape withoutConstants() {
        return kind == Kind.ENUM
                ? new Shape(Kind.SIMPLE, name, List.of(), List.of())
                : new Shape(
                        kind,
                        name,
                        labels,
                        parts.stream().map(Shape::withoutConstants).toList());
    }

    /**
     * Why a client that expects {@code earlier} cannot read values of this shape as results; empty if it can. It ignores components that it does
     * not know. It fails only when it meets a new constant or a new permitted type.
     */
    public Optional<String> resultConflict(Shape earlier) {
        return conflict("the result", withoutConstants(), earlier.withoutConstants());
    }

    private static Optional<String> conflict(String place, Shape now, Shape then) {
        if (now.kind != then.kind
                || !now.name.equals(then.name)
                || (now.kind == Kind.GENERIC && now.parts.size() != then.parts.size())) {
            return Optional.of(place + " was " + then + ", and is " + now + " now");
        }
        List<String> names = now.partNames();
        boolean isInPlace = now.beginsWithPartsOf(then);
        for (int i = 0; i < then.parts.size(); i++) {
            int counterpart = switch (now.kind) {
                case RECORD -> now.labels.indexOf(then.labels.get(i));
                case SEALED -> isInPlace ? i : names.indexOf(then.parts.get(i).name);
                default -> i;
            };
            String part = now.kind == Kind.RECORD ? "the result's " + now.name + "." + then.labels.get(i) : place;
            Optional<String> found = counterpart >= 0
                    ? conflict(part, now.parts.get(counterpart), then.parts.get(i))
                    : Optional.of(part + " is gone").filter(gone -> now.kind == Kind.RECORD);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** Two permitted types may have one simple name. Then only their places tell them apart. */
    boolean beginsWithPartsOf(Shape other) {
        return other.parts.size() <= parts.size()
                && partNames().subList(0, other.parts.size()).equals(other.partNames());
    }

    List<String> partNames() {
        return parts.stream().map(Shape::name).toList();
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(kind.separator, name + kind.open, kind.close);
        if (kind == Kind.ENUM) {
            labels.forEach(text::add);
        }
        for (int i = 0; i < parts.size(); i++) {
            text.add((kind == Kind.RECORD ? labels.get(i) + " " : "") + parts.get(i));
        }
        return text.toString();
    }
}
