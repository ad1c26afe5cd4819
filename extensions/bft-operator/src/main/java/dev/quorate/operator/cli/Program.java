package dev.quorate.operator.cli;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * What operators' commands ask of the program that they are a part of. Its top command may implement this; otherwise the
 * defaults hold, and the program is called by its jar or its name.
 */
@FunctionalInterface
public interface Program {
    /** The program of a command. */
    static Program of(CommandSpec command) {
        CommandSpec top = command.root();
        if (top.userObject() instanceof Program program) {
            return program;
        }
        return new Program() {
            @Override
            public String startedAs() {
                return Launch.of(top).flatMap(Launch::typed).orElse(top.name());
            }

            @Override
            public Optional<String> startCommand(Path folder, int replica) {
                return hasServer(top, "replica")
                        ? Optional.of(startedAs() + " replica " + Text.quote(folder) + " " + replica)
                        : Optional.empty();
            }
        };
    }

    /** Whether a subcommand is Quorate's {@code replica} or {@code gateway}. A program's own command of that name takes other arguments. */
    static boolean hasServer(CommandSpec parent, String name) {
        CommandLine command = parent.subcommands().get(name);
        return command != null && command.getCommandSpec().findOption(EndOfInput.OPTION) != null;
    }

    /** Prints a warning on standard error, after the program's name. */
    static void warn(CommandSpec command, String text) {
        command.commandLine().getErr().println(command.root().name() + ": warning: " + text);
    }

    /** How the program was started, for hints that people can copy. */
    String startedAs();

    /** Throws a {@link ConfigException} if the program's service cannot run in such a cluster. */
    default void requireSuitable(ClusterConfig cluster) {}

    /** The command that starts a replica; empty if people know it from elsewhere. */
    default Optional<String> startCommand(Path folder, int replica) {
        return Optional.empty();
    }

    /** The command with which a party checks a fingerprint, and if possible starts its replica. */
    default String joinCommand() {
        return startedAs() + " join";
    }

    /** The service in its initial state, with the settings in a cluster's directory; empty if the program has none. */
    default Optional<ReplicatedService> service(Path folder) throws IOException {
        return Optional.empty();
    }

    /** The names of the settings that the program's service reads from a cluster's directory. */
    default List<String> settingsFiles() {
        return List.of();
    }

    /** Whether standard error is a terminal, which Java cannot tell. */
    default boolean isOnTerminal() {
        return false;
    }

    /** The configuration of the cluster in a directory, in which the service can run. */
    default ClusterConfig config(Path folder) throws IOException {
        if (!PrivateFiles.exists(folder)) {
            throw CliException.mistake("there is no directory " + folder + "; to create a cluster: " + startedAs()
                    + " init " + Text.quote(folder));
        }
        ClusterConfig config = new ClusterFolder(folder).config();
        requireSuitable(config);
        return config;
    }
}
