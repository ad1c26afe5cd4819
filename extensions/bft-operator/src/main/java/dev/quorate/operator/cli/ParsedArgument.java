package dev.quorate.operator.cli;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts an argument with a parser whose {@link IllegalArgumentException} tells the user what is wrong. */
public interface ParsedArgument<T> extends ITypeConverter<T> {
    T parse(String text);

    @Override
    default T convert(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
