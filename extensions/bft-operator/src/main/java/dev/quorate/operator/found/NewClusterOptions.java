package dev.quorate.operator.found;

import dev.quorate.core.Versions;
import dev.quorate.operator.cli.CliException;
import picocli.CommandLine.Option;

/** The options that {@code init} and {@code found} have in common. */
final class NewClusterOptions {
    @Option(
            names = "--fast-reads",
            description =
                    "Answer reads without ordering them; everything else then waits for more replies (PBFT: 2f+1, not"
                            + " f+1).")
    private boolean fastReads;

    @Option(
            names = "--level",
            paramLabel = "L",
            description = "The level of formats and rules (default: ${DEFAULT-VALUE}, the newest). Choose a lower one"
                    + " if a replica runs an earlier release.")
    private int level = Versions.newestLevel();

    @Option(
            names = "--service-version",
            paramLabel = "V",
            description = "The version of the service with which the cluster begins (default: ${DEFAULT-VALUE}).")
    private int serviceVersion;

    boolean fastReads() {
        return fastReads;
    }

    Versions versions() {
        CliException.requireRange("--level", level, Versions.oldestLevel(), Versions.newestLevel());
        try {
            return new Versions(level, serviceVersion);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }
}
