package dev.quorate.sample.kv.cli;

import dev.quorate.operator.cli.CommandGroups.Group;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import picocli.CommandLine;

/** The commands of {@code kv}, for tests in other packages. */
public final class KvCommands {
    public static final List<Group> GROUPS = KvCommand.GROUPS;

    private KvCommands() {}

    /** The program with all its commands. It prints nothing. */
    public static CommandLine silent() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        return Main.commands(nowhere, nowhere, CommandLine.defaultFactory(), KvCommand.COMMANDS);
    }
}
