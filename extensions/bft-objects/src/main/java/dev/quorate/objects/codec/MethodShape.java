package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A method as a client describes it: {@code Accounts.deposit(String, long) long}.
 *
 * @param name of the interface and the method, with a dot
 * @param result empty if it returns nothing
 */
public record MethodShape(String name, List<Shape> parameters, Optional<Shape> result) {
    /** Bounds the cache, because descriptions may come from a hostile client, or from a forged file. */
    private static final int MAX_KEPT = 64;

    private static final int MAX_KEPT_CHARS = 2048;

    /** A journal repeats a few descriptions in all its entries. */
    private static final Map<String, MethodShape> KEPT = new ConcurrentHashMap<>();

    /** Throws an {@link UnfitException} if the text describes no method. */
    public static MethodShape parse(String text) {
        if (KEPT.size() > MAX_KEPT) {
            KEPT.clear();
        }
        Function<String, MethodShape> parser = any -> new ShapeParser(text).method();
        return text.length() > MAX_KEPT_CHARS ? parser.apply(text) : KEPT.computeIfAbsent(text, parser);
    }

    /** This shape without the constants of enums, as in a call. */
    public MethodShape withoutConstants() {
        return new MethodShape(
                name, parameters.stream().map(Shape::withoutConstants).toList(), result.map(Shape::withoutConstants));
    }

    @Override
    public String toString() {
        return parameters.stream().map(Shape::toString).collect(Collectors.joining(", ", name + "(", ")"))
                + result.map(shape -> " " + shape).orElse("");
    }
}
