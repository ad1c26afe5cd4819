package dev.quorate.usig.isolated;

import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The parameter that selects the USIG, shared by all commands. */
final class UsigChoice {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Parameters(index = "0", paramLabel = "DIR", description = "The directory that holds the USIG's key and counter.")
    private Path directory;

    Path directory() {
        return directory;
    }

    UsigContext context() {
        return new UsigContext(directory);
    }

    /** Prints the USIG's new identity. */
    void print(UsigIdentity identity) {
        command.commandLine().getOut().println(identity.encode().toHex());
    }
}
