package dev.quorate.operator.change;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code apply}: a change that enough administrators have signed. */
@Command(
        name = "apply",
        description = "Submit a reconfiguration that administrators have signed with '${ROOT-COMMAND-NAME} sign'.")
public final class ApplyCommand implements Callable<Integer> {
    @Mixin
    private ChangeOptions.Risky options;

    @Parameters(index = "1", paramLabel = "FILE", description = "The signed reconfiguration.")
    private Path file;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Reconfiguration.apply(options, new ChangeFile(file));
        return 0;
    }
}
