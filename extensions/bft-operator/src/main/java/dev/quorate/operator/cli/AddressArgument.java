package dev.quorate.operator.cli;

import dev.quorate.core.Address;

/** A replica's address on the command line. */
public final class AddressArgument implements ParsedArgument<Address> {
    public static final String DESCRIPTION =
            "Where the replica listens, as HOST:PORT or [IPv6]:PORT. All replicas and clients must be able to reach it there.";

    @Override
    public Address parse(String text) {
        return Address.parse(text);
    }
}
