package dev.quorate.objects.codec;

import com.google.protobuf.CodedOutputStream;
import dev.quorate.objects.UnfitException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The inverse of {@link Untyped#read}, for values that have been through JSON, with numbers as text. JSON omits a few details, such as
 * whether a map is sorted, so the caller must verify the bytes. A value that does not fit gives a {@link RuntimeException}.
 */
public final class UntypedWriter {
    /** Parsing a number takes quadratic time. */
    private static final int MAX_DIGITS = 10_000;

    private static final Pattern SORTED = Pattern.compile("Sorted|Navigable|Tree");

    private UntypedWriter() {}

    /** Writes a list that has one value of each shape. */
    public static void writeAll(List<Shape> shapes, Object values, CodedOutputStream out) throws IOException {
        for (int i = 0; i < shapes.size(); i++) {
            write(shapes.get(i), ((List<?>) values).get(i), out);
        }
    }

    public static void write(Shape shape, Object value, CodedOutputStream out) throws IOException {
        if (Untyped.isScalar(shape)) {
            @SuppressWarnings("unchecked") // The same name selects the codec and the parser.
            Codec<Object> codec = (Codec<Object>) Scalars.named(shape.name());
            codec.write(value == null ? null : parse(shape.name(), value.toString()), out);
        } else if (Untyped.isOptional(shape)) {
            out.writeBoolNoTag(true);
            Shape content = shape.parts().get(0);
            if (Untyped.isOptional(content) && value == null) {
                out.writeBoolNoTag(false);
            } else {
                write(content, Untyped.isOptional(content) ? ((List<?>) value).get(0) : value, out);
            }
        } else {
            out.writeBoolNoTag(value != null);
            if (value != null) {
                writeContent(shape, value, out);
            }
        }
    }

    private static void writeContent(Shape shape, Object value, CodedOutputStream out) throws IOException {
        switch (shape.kind()) {
            case SIMPLE, ENUM -> out.writeStringNoTag((String) value);
            case RECORD -> writeAll(shape.parts(), valuesOf(value, shape.labels()), out);
            case SEALED -> {
                Map.Entry<?, ?> chosen =
                        ((Map<?, ?>) value).entrySet().iterator().next();
                int index = shape.partNames().indexOf((String) chosen.getKey());
                out.writeUInt32NoTag(index);
                write(shape.parts().get(index), chosen.getValue(), out);
            }
            case GENERIC ->
                writeContainer(shape, value instanceof Map<?, ?> members ? members.entrySet() : (List<?>) value, out);
        }
    }

    private static void writeContainer(Shape shape, Collection<?> elements, CodedOutputStream out) throws IOException {
        out.writeBoolNoTag(SORTED.matcher(shape.name()).lookingAt());
        out.writeUInt32NoTag(elements.size());
        for (Object element : elements) {
            if (element instanceof Map.Entry<?, ?> member) {
                writeAll(shape.parts(), Arrays.asList(member.getKey(), member.getValue()), out);
            } else {
                writeAll(
                        shape.parts(),
                        shape.parts().size() == 1
                                ? Collections.singletonList(element)
                                : valuesOf(element, List.of("key", "value")),
                        out);
            }
        }
    }

    private static List<?> valuesOf(Object object, List<String> names) {
        return names.stream().map(((Map<?, ?>) object)::get).toList();
    }

    private static Object parse(String shape, String text) {
        if (shape.startsWith("Big") && text.length() > MAX_DIGITS) {
            throw new UnfitException("a number has more than " + MAX_DIGITS + " digits");
        }
        return switch (Shape.boxed(shape)) {
            case "Boolean" -> Boolean.valueOf(text);
            case "Byte" -> Byte.valueOf(text);
            case "Short" -> Short.valueOf(text);
            case "Integer" -> Integer.valueOf(text);
            case "Long" -> Long.valueOf(text);
            case "Float" -> Float.valueOf(text);
            case "Double" -> Double.valueOf(text);
            case "Character" -> text.charAt(0);
            case "BigInteger" -> new BigInteger(text);
            case "BigDecimal" -> new BigDecimal(text);
            case "byte[]" -> Base64.getDecoder().decode(text);
            case "UUID" -> UUID.fromString(text);
            case "Instant" -> Instant.parse(text);
            case "Duration" -> Duration.parse(text);
            case "LocalDate" -> LocalDate.parse(text);
            case "LocalTime" -> LocalTime.parse(text);
            case "LocalDateTime" -> LocalDateTime.parse(text);
            case "time:OffsetDateTime" -> OffsetDateTime.parse(text);
            case "time:YearMonth" -> YearMonth.parse(text);
            case "time:Period" -> Period.parse(text);
            default -> text;
        };
    }
}
