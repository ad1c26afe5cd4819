package dev.quorate.objects.codec;

import java.util.List;

/** A declared exception as a reply describes it: {@code Denied(message, long)}, or {@code Denied(, long)}, whose message may follow the fields. */
public record ExceptionShape(String name, boolean beginsWithMessage, List<Shape> fields) {
    /** Any other text causes a {@link RuntimeException}. */
    public static ExceptionShape parse(String text) {
        String[] parts = text.split("\\(", 2);
        return new ExceptionShape(
                parts[0],
                parts[1].startsWith("message"),
                MethodShape.parse(parts[0] + ".new(" + parts[1].replaceFirst("^(message)?(, )?", ""))
                        .parameters());
    }
}
