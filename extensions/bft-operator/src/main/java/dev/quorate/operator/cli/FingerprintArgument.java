package dev.quorate.operator.cli;

import dev.quorate.core.Fingerprint;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The value of {@code --fingerprint}. */
public final class FingerprintArgument implements ITypeConverter<Fingerprint> {
    public static final String DESCRIPTION = "The fingerprint that you have confirmed with the other parties. It is"
            + " compared with the files in DIR, which also have to list everything on your card.";

    @Override
    public Fingerprint convert(String text) {
        try {
            return Fingerprint.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
