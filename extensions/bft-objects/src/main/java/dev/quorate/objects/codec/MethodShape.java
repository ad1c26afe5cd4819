package dev.quorate.objects.codec;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A method as a client describes it: {@code Accounts.deposit(String, long) long}.
 *
 * @param name of the interface and the method, with a dot
 * @param result empty if it returns nothing
 */
public record MethodShape(String name, List<Shape> parameters, Optional<Shape> result) {
    /** Throws an {@link UnfitException} if the text describes no method. */
    public static MethodShape parse(String text) {
        return new ShapeParser(text).method();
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
