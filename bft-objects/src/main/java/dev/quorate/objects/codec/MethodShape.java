package dev.quorate.objects.codec;

import java.util.List;
import java.util.Optional;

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
}
