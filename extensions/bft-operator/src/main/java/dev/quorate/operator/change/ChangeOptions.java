package dev.quorate.operator.change;

import dev.quorate.core.ClusterFolder;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.Seconds;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of every command that runs a {@link Reconfiguration}. */
class ChangeOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Mixin
    private ClientKey key;

    @Option(names = "--dry-run", description = "Show what would happen, without changing anything.")
    private boolean dryRun;

    @Option(
            names = {"--wait", "--timeout"},
            paramLabel = "SECONDS",
            defaultValue = "60",
            converter = Seconds.class,
            description =
                    "How long to wait for replicas before, during and after the reconfiguration (default: ${DEFAULT-VALUE}).")
    private Duration wait;

    /** For the commands that can admit a USIG, replace a replica, or lock somebody out. */
    static final class Risky extends ChangeOptions {
        @Option(
                names = "--force",
                description =
                        "Proceed even if one more fault, or a wrong key or address, could stop the cluster permanently, or a new TPM is not verified.")
        private boolean force;

        @Override
        boolean isForced() {
            return force;
        }
    }

    boolean isForced() {
        return false;
    }

    CommandSpec command() {
        return command;
    }

    boolean isDryRun() {
        return dryRun;
    }

    ClusterFolder folder() {
        return new ClusterFolder(key.path());
    }

    ClientKey key() {
        return key;
    }

    Duration timeout() {
        return wait;
    }
}
