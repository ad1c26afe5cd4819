package dev.quorate.operator.usig;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Protocol;
import dev.quorate.operator.cli.UsigChoice;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Which trusted counters are made. */
public final class UsigOptions {
    @Option(names = "--usig", paramLabel = "NAME", description = UsigChoice.DESCRIPTION)
    private String name;

    @Option(names = "--counter", paramLabel = "MODE", description = UsigChoice.COUNTER_DESCRIPTION)
    private String counter;

    /** The one that was chosen, or the usual one for the protocol. */
    public Optional<UsigChoice> choice(Protocol protocol) {
        return UsigChoice.of(protocol, name, counter);
    }

    /** The same for a cluster that may have some already, which are all of one kind. */
    public UsigChoice choiceIn(ClusterConfig config) {
        return name == null && counter == null && config.usig().isPresent()
                ? UsigChoice.of(config.usig().get())
                : choice(Protocol.MINBFT).orElseThrow();
    }
}
