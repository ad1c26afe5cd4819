package dev.quorate.operator.usig;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.UsigChoice;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The options that select and configure the USIG provider. */
public final class UsigOptions {
    @Option(names = "--usig", paramLabel = "NAME", description = UsigChoice.DESCRIPTION)
    private String name;

    @Option(names = "--counter", paramLabel = "MODE", description = UsigChoice.COUNTER_DESCRIPTION)
    private String counter;

    @Option(
            names = "--usig-setting",
            paramLabel = "NAME=VALUE",
            description = "A setting for the USIG provider, such as socket=PATH or enduranceWrites=N."
                    + " All parties must use the same settings. Repeatable.")
    private Map<String, String> settings = Map.of();

    /** The one that was chosen; empty if the protocol needs none. */
    public Optional<UsigChoice> choice(Protocol protocol) {
        Optional<UsigChoice> choice = UsigChoice.of(protocol, name, counter);
        if (choice.isEmpty() && !settings.isEmpty()) {
            throw CliException.mistake("--usig-setting requires --protocol minbft");
        }
        return choice.map(chosen -> chosen.with(settings));
    }

    /** Adds the typed settings to a change of a cluster that keeps its USIGs. Refuses what would need new ones. */
    public void change(ClusterChange change, ClusterFolder folder, String program) throws IOException {
        UsigChoice inForce = UsigChoice.of(change.inForce().usig().orElseThrow());
        String otherWay = " needs new USIGs: change to PBFT with '" + program
                + " protocol DIR pbft', which takes four replicas, and then back";
        if (name != null && !name.equals(inForce.provider())) {
            throw CliException.mistake("nothing has been changed: the cluster has USIGs of the kind "
                    + inForce.provider() + ", and another kind" + otherWay);
        }
        Map<String, String> typed = typedSettings();
        typed.entrySet().removeAll(inForce.settings().entrySet());
        if (typed.isEmpty()) {
            return;
        }
        inForce.with(typed).describe(folder.path()); // A value that the provider refuses would stop all replicas.
        List<String> changeable = inForce.find().changeableSettings();
        typed.forEach((setting, value) -> {
            if (!changeable.contains(setting)) {
                throw CliException.mistake("nothing has been changed: a running cluster can change "
                        + (changeable.isEmpty() ? "no setting of this USIG" : "only " + String.join(", ", changeable))
                        + ". Another '" + setting + "'" + otherWay);
            }
            change.usigSetting(setting, value);
        });
    }

    /** The choice of USIGs for a cluster that may have some already, which are all of one kind. */
    public UsigChoice choiceIn(ClusterConfig config) {
        return choiceOr(config.usig().map(UsigChoice::of))
                .or(() -> choice(Protocol.MINBFT))
                .orElseThrow();
    }

    /** The typed provider, or else {@code known} with the typed settings. */
    Optional<UsigChoice> choiceOr(Optional<UsigChoice> known) {
        return name == null ? known.map(its -> its.with(typedSettings())) : choice(Protocol.MINBFT);
    }

    private Map<String, String> typedSettings() {
        Map<String, String> typed = new TreeMap<>(settings);
        Optional.ofNullable(counter).ifPresent(mode -> typed.putIfAbsent("counter", mode));
        return typed;
    }
}
