package dev.quorate.operator.cli;

import dev.quorate.crypto.Bytes;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Bytes on the command line, in hexadecimal digits. */
public final class HexBytes implements ITypeConverter<Bytes> {
    @Override
    public Bytes convert(String text) {
        try {
            return Bytes.fromHex(text.strip()); // A line from Windows ends with a carriage return.
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("'" + text + "' is not hexadecimal");
        }
    }
}
