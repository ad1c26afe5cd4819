package dev.quorate.usig.isolated;

import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code usig-isolated renew}. */
@Command(
        name = "renew",
        description = {
            "Discard the key and counter of the USIG in DIR, begin a new generation, and print the new identity.",
            "The replica then has to rejoin. Use this if the USIG's state is damaged or older than the replica's log."
        })
final class RenewCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private UsigChoice usig;

    @Option(
            names = "--generation",
            paramLabel = "N",
            required = true,
            description = "The new generation: higher than any that the cluster has accepted for this replica.")
    private long generation;

    @Override
    public Integer call() throws IOException {
        UsigIdentity identity = new IsolatedUsigProvider().renewHere(usig.context(), generation);
        usig.print(identity);
        if (identity.attestation().isEmpty()) {
            spec.commandLine()
                    .getErr()
                    .println("The old key is lost, so the replica cannot rejoin by itself: an administrator has to name"
                            + " this identity in a reconfiguration.");
        }
        return 0;
    }
}
