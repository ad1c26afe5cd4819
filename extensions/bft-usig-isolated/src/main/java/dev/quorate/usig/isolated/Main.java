package dev.quorate.usig.isolated;

import dev.quorate.crypto.files.PrivateFiles;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The USIG's process. */
@Command(
        name = "usig-isolated",
        versionProvider = Main.Version.class,
        subcommands = {InitCommand.class, RenewCommand.class, ServeCommand.class},
        description = {
            "A USIG (trusted counter) for one replica, running in a separate process.",
            "",
            "Create it once with 'init', put the printed identity into the cluster's",
            "configuration, and keep 'serve' running. To protect it from a compromised",
            "replica, run it as another user who shares a group with the replica's user.",
            "The exit code is 1 after a failure, and 2 only for a syntax error."
        })
public final class Main implements Runnable {
    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help and exit.")
    private boolean unusedHelp; // Instantiated only by picocli.

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version and exit.")
    private boolean unusedVersion;

    public static void main(String[] args) {
        System.exit(run(utf8(FileDescriptor.out), utf8(FileDescriptor.err), args));
    }

    private static PrintWriter utf8(FileDescriptor descriptor) {
        return new PrintWriter(new OutputStreamWriter(new FileOutputStream(descriptor), StandardCharsets.UTF_8), true);
    }

    /** Runs one command; returns 0, 1 for a mistake or anything else that went wrong, 2 for a wrong command line. */
    static int run(PrintWriter out, PrintWriter err, String... args) {
        return new CommandLine(new Main())
                .setOut(out)
                .setErr(err)
                .setExpandAtFiles(false) // The name of a directory may begin with @.
                .setExecutionExceptionHandler((e, command, parsed) -> {
                    boolean expected = e instanceof IOException || e instanceof IllegalArgumentException;
                    command.getErr().println("usig-isolated: " + (expected ? describe(e) : "internal error: " + e));
                    return 1;
                })
                .execute(args);
    }

    private static String describe(Exception e) {
        return e instanceof IOException io ? PrivateFiles.explain(io) : e.getMessage();
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing command: init, renew or serve");
    }

    /** This program runs from its own jar, so the manifest is Quorate's. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String release = Main.class.getPackage().getImplementationVersion();
            return new String[] {"usig-isolated " + Objects.requireNonNullElse(release, "unknown")};
        }
    }
}
