package dev.quorate.operator.cli;

import picocli.CommandLine.Option;

/** The option {@code --force} of commands that create or accept a configuration. */
public final class ForceOption {
    @Option(
            names = "--force",
            description = "Accept too few replicas to tolerate a fault, or a TPM that you have not verified.")
    private boolean force;

    public boolean isSet() {
        return force;
    }
}
