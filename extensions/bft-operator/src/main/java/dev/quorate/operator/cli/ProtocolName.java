package dev.quorate.operator.cli;

import dev.quorate.core.Protocol;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The value of {@code --protocol}. */
public final class ProtocolName implements ITypeConverter<Protocol> {
    public static final String DESCRIPTION = "The consensus protocol: pbft (default; 3f+1 replicas tolerate f faults)"
            + " or minbft (2f+1 replicas, each with a trusted counter, its USIG).";

    @Override
    public Protocol convert(String name) {
        try {
            return Protocol.named(name);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** The smallest cluster that tolerates one fault. */
    public static int smallestCluster(Protocol protocol) {
        int replicas = 1;
        while (protocol.maxFaulty(replicas) < 1) {
            replicas++;
        }
        return replicas;
    }
}
