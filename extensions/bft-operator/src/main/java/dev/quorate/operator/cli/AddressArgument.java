package dev.quorate.operator.cli;

import dev.quorate.core.Address;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A replica's address on the command line. */
public final class AddressArgument implements ITypeConverter<Address> {
    public static final String DESCRIPTION =
            "Where the replica listens, as HOST:PORT or [IPv6]:PORT. All replicas and clients must be able to reach it there.";

    @Override
    public Address convert(String text) {
        try {
            return Address.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
