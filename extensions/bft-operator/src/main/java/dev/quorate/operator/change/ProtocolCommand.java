package dev.quorate.operator.change;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Protocol;
import dev.quorate.core.storage.Durability;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClusterSummary;
import dev.quorate.operator.cli.FolderToShow;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.operator.usig.Enrolments;
import dev.quorate.operator.usig.UsigOptions;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code protocol}: how a cluster orders requests. */
@Command(
        name = "protocol",
        description = {
            "Show or switch the consensus protocol of a running cluster.",
            "Switching to minbft creates a USIG for each replica. If the cluster already"
                    + " uses minbft, --usig-setting changes a setting, such as a TPM's write budget."
        })
public final class ProtocolCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ChangeOptions.Risky options;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PROTOCOL",
            converter = ProtocolName.class,
            description = "pbft or minbft: the new protocol (default: show the current one).")
    private Protocol wanted;

    @Mixin
    private UsigOptions usigs;

    @Option(
            names = "--identity",
            paramLabel = "N=HEX",
            description = "The USIG identity printed by '${ROOT-COMMAND-NAME} keys usig'"
                    + " for replica N, if its files are on another machine. Repeatable.")
    private Map<Integer, String> identities = Map.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (wanted == null) {
            show(FolderToShow.inForce(spec, options.folder()));
        } else {
            Reconfiguration.run(options, this::plan);
        }
        return 0;
    }

    private void show(ClusterConfig config) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        out.println(ClusterSummary.line(config));
        config.usig().ifPresent(usig -> out.println("Each has a trusted counter of the kind " + usig.provider() + "."));

        new Enrolments(options.folder().path()).describe(spec, config);
    }

    private void plan(PendingChange pending) throws IOException, InterruptedException {
        ClusterConfig inForce = pending.inForce();
        if (inForce.protocol() == Protocol.MINBFT && wanted == Protocol.MINBFT) {
            usigs.change(pending.change(), pending.folder(), Program.of(spec).startedAs());
            return;
        }
        Optional<UsigChoice> choice = usigs.choice(wanted);
        if (inForce.protocol() == wanted) {
            return;
        }
        int needed = ProtocolName.smallestCluster(wanted);
        if (inForce.n() < needed) {
            throw CliException.mistake("nothing has been changed: " + wanted.configName() + " needs " + needed
                    + " replicas to tolerate a faulty one, and there are " + inForce.n() + "; add others first, with '"
                    + Program.of(spec).startedAs() + " members add'");
        }
        if (choice.isEmpty()) {
            pending.change().toPbft();
        } else {
            toMinBft(pending, choice.get());
        }
    }

    private void toMinBft(PendingChange pending, UsigChoice choice) throws IOException, InterruptedException {
        if (choice.needsSyncedStore()) {
            requireSyncedStores(pending);
        }
        List<Integer> here = pending.inForce().replicas().stream()
                .map(ReplicaInfo::number)
                .filter(number -> !identities.containsKey(number))
                .toList();
        if (!here.isEmpty()) {
            choice.requireNoDevice("For each of the replicas " + here + ", run '"
                    + Program.of(spec).startedAs() + " keys usig DIR N --usig " + choice.provider()
                    + "' there, and pass the output with --identity N=...");
        }
        for (int number : here) {
            requireFiles(pending, number, choice.provider());
        }
        choice.describe(pending.folder().path()); // A value that the provider refuses would stop all replicas.

        pending.change().toMinBft(choice.provider(), choice.settings());
        NewUsigs.makeAll(pending, here, choice);
        identities.forEach(
                (number, identity) -> pending.change().usig(number, UsigIdentity.decode(Bytes.fromHex(identity))));
    }

    /** A replica that cannot keep its counter would stop as soon as the change is in effect. */
    private static void requireSyncedStores(PendingChange pending) {
        pending.answers().forEach((id, status) -> {
            if (!status.durability().equals(Optional.of(Durability.SYNC))) {
                throw CliException.mistake(
                        "nothing has been changed: the store of replica "
                                + pending.inForce().replica(id).number()
                                + " is not synced, and its USIG would be there; start it with another durability, or use --counter synced");
            }
        });
    }

    private void requireFiles(PendingChange pending, int number, String provider) {
        if (!pending.runsHere(number) && !options.isForced()) {
            String program = Program.of(spec).startedAs();
            throw CliException.mistake("the store of replica " + number + " is not here: on its machine, run '"
                    + program + " keys usig " + Text.quote(options.folder().path()) + " " + number + " --usig "
                    + provider + "', and pass the output with --identity " + number
                    + "=...; if it uses this directory anyway, use --force");
        }
    }
}
