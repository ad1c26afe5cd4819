package dev.quorate.usig.isolated;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code usig-isolated init}. */
@Command(name = "init", description = "Create a USIG in DIR, and print its identity in hexadecimal.")
final class InitCommand implements Callable<Integer> {
    @Mixin
    private UsigChoice usig;

    @Option(
            names = "--generation",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "The first generation. To replace a lost USIG, it must be higher than all earlier ones (default: ${DEFAULT-VALUE})."
                            + " An administrator then names the new identity with 'members usig'.")
    private long generation;

    @Override
    public Integer call() throws IOException {
        usig.print(new IsolatedUsigProvider().init(usig.context(), generation));
        return 0;
    }
}
