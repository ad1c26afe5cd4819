package dev.quorate.benchmark.postgres;

import dev.quorate.operator.cli.CliException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --postgres}. */
public final class PostgresOption {
    @Option(
            names = "--postgres",
            paramLabel = "DIR",
            description = "Where initdb and postgres are (default: the newest /usr/lib/postgresql/*/bin).")
    private Optional<Path> programs;

    /**
     * Returns the directory of the programs.
     *
     * @param otherRemedy ends the message if there is none
     */
    public Path find(String otherRemedy) {
        return programs.or(PostgresServers::installed)
                .filter(PostgresServers::isIn)
                .orElseThrow(
                        () -> CliException.mistake("found no initdb and postgres: install Debian's package postgresql,"
                                + " or name their directory with --postgres" + otherRemedy));
    }
}
