package dev.quorate.operator.change;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.FolderToShow;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code fast-reads}: whether a cluster answers reads without ordering them. */
@Command(
        name = "fast-reads",
        description = "Show whether a running cluster answers reads without consensus, or turn that on or off.")
public final class FastReadsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ChangeOptions options;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "on|off",
            description = "The new setting (default: show the current one).")
    private String wanted;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (wanted == null) {
            boolean isOn = FolderToShow.inForce(spec, options.folder()).fastReads();
            spec.commandLine().getOut().println(isOn ? "on" : "off");
        } else if (wanted.equals("on") || wanted.equals("off")) {
            Reconfiguration.run(options, pending -> pending.change().fastReads(wanted.equals("on")));
        } else {
            throw CliException.mistake("fast reads are either 'on' or 'off'");
        }
        return 0;
    }
}
