package dev.quorate.objects.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.objects.UnfitException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Reads values by their {@link Shape} alone, into the form that JSON has for them: maps with strings as keys, lists, strings,
 * numbers, booleans and null. Bytes that do not fit give an {@link IOException} or a {@link RuntimeException}.
 */
public final class Untyped {
    /** A name is repeated for each element, so a hostile one could blow up the output. */
    private static final int MAX_NAME = 255;

    /** Unlike toString, it writes the sign that parse needs after the year 9999. */
    private static final DateTimeFormatter MONTH = DateTimeFormatter.ofPattern("uuuu-MM", Locale.ROOT);

    private Untyped() {}

    /** Reads one value. */
    public static Object read(Shape shape, Codec.Source in) throws IOException {
        Codec<?> scalar = scalarCodec(shape);
        if (scalar != null) {
            return scalar(scalar.read(in));
        } else if (!in.in().readBool()) {
            return null;
        }
        return switch (shape.kind()) {
            case SIMPLE, ENUM -> in.in().readStringRequireUtf8();
            case RECORD -> record(shape, readAll(shape.parts(), in));
            case SEALED -> {
                Shape chosen = shape.parts().get(in.in().readUInt32());
                yield Collections.singletonMap(name(chosen.name()), read(chosen, in));
            }
            case GENERIC -> isOptional(shape) ? optional(shape.parts().get(0), in) : container(shape, in);
        };
    }

    /** Reads one value of each shape. */
    public static List<Object> readAll(List<Shape> shapes, Codec.Source in) throws IOException {
        List<Object> values = new ArrayList<>();
        for (Shape shape : shapes) {
            values.add(read(shape, in));
        }
        return values;
    }

    /** Reads what a {@link KeyCodec} wrote, and no other spelling of it: that would sort elsewhere. */
    public static Object key(Shape shape, ByteBuffer in) {
        if (shape.kind() == Shape.Kind.RECORD) {
            return record(
                    shape, shape.parts().stream().map(part -> key(part, in)).toList());
        }
        KeyCodec codec = KeyCodec.of(Objects.requireNonNullElse(scalarCodec(shape), Scalars.of(String.class)));
        ByteBuffer written = in.duplicate();
        Object key = codec.read(in);
        if (!written.limit(in.position()).equals(ByteBuffer.wrap(codec.encode(key)))) {
            throw new UnfitException("a key is written in another way");
        }
        return scalar(key);
    }

    /** Whether a shape has no parts, and is not that of an enum. */
    public static boolean isScalar(Shape shape) {
        return scalarCodec(shape) != null;
    }

    private static Codec<?> scalarCodec(Shape shape) {
        return shape.kind() == Shape.Kind.SIMPLE ? Scalars.named(shape.name()) : null;
    }

    private static Object scalar(Object value) {
        boolean isRounded = value instanceof Long || value instanceof BigInteger || value instanceof BigDecimal;
        return value == null || value instanceof Boolean || (value instanceof Number && !isRounded)
                ? value
                : text(value);
    }

    /** The text of a value that is a string in JSON, also at a gateway. */
    public static String text(Object value) {
        if (value instanceof byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        } else if (value instanceof BigDecimal number && number.scale() >= 0 && number.scale() <= 100) {
            return number.toPlainString(); // It would be huge for an extreme exponent. Both forms keep the scale.
        } else if (value instanceof OffsetDateTime time) {
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time);
        } else if (value instanceof LocalDateTime time) {
            return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time);
        } else if (value instanceof LocalTime time) {
            return DateTimeFormatter.ISO_LOCAL_TIME.format(time);
        }
        return value instanceof YearMonth month ? MONTH.format(month) : value.toString();
    }

    private static Map<String, Object> record(Shape shape, List<Object> values) {
        Map<String, Object> members = new LinkedHashMap<>();
        shape.labels().forEach(label -> members.put(name(label), values.get(members.size())));
        return members;
    }

    private static String name(String name) {
        if (name.length() > MAX_NAME) {
            throw new UnfitException("a name has more than " + MAX_NAME + " characters");
        }
        return name;
    }

    public static boolean isOptional(Shape shape) {
        return shape.kind() == Shape.Kind.GENERIC && shape.name().equals(OptionalCodec.NAME);
    }

    /** Inside another Optional, null is taken. So the inner one is in a list. */
    private static Object optional(Shape content, Codec.Source in) throws IOException {
        if (!isOptional(content)) {
            return read(content, in);
        }
        return in.in().readBool()
                ? Collections.singletonList(optional(content.parts().get(0), in))
                : null;
    }

    private static Object container(Shape shape, Codec.Source in) throws IOException {
        if (shape.parts().isEmpty() || shape.parts().size() > 2) {
            throw new UnfitException("a container has one or two type arguments");
        }
        in.in().readBool(); // Whether it is sorted.
        List<List<Object>> elements = new ArrayList<>();
        for (int left = in.in().readUInt32(); left != 0; left--) {
            elements.add(readAll(shape.parts(), in)); // Each takes at least a byte of what there is.
        }
        return containerOf(shape, elements);
    }

    /** A collection or a map. Each element has one value for each type argument. */
    public static Object containerOf(Shape shape, List<List<Object>> elements) {
        if (shape.parts().size() == 1) {
            return elements.stream().map(element -> element.get(0)).toList();
        } else if (shape.parts().get(0).name().equals("String")
                && isScalar(shape.parts().get(0))) {
            Map<Object, Object> members = new LinkedHashMap<>();
            elements.forEach(entry -> members.put(entry.get(0), entry.get(1)));
            // Parsers refuse a name with half a surrogate pair.
            if (members.size() == elements.size()
                    && members.keySet().stream()
                            .allMatch(key -> key instanceof String text
                                    && UTF_8.newEncoder().canEncode(text))) {
                return members;
            }
        }
        return elements.stream()
                .map(entry -> object("key", entry.get(0), "value", entry.get(1)))
                .toList();
    }

    /** A map that keeps its order, and to which more can be added. */
    public static Map<String, Object> object(Object... namesAndValues) {
        Map<String, Object> members = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            members.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return members;
    }
}
