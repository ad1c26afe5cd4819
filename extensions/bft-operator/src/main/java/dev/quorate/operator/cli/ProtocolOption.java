package dev.quorate.operator.cli;

import dev.quorate.core.Protocol;
import picocli.CommandLine.Option;

/** The option {@code --protocol} of commands that create a cluster. */
public final class ProtocolOption {
    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            defaultValue = "pbft",
            converter = ProtocolName.class,
            description = ProtocolName.DESCRIPTION)
    private Protocol protocol;

    public Protocol get() {
        return protocol;
    }
}
