package dev.quorate.operator.change;

import dev.quorate.core.Administrators;
import dev.quorate.core.Card;
import dev.quorate.core.Card.Role;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.config.ChangeText;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.FolderToShow;
import dev.quorate.operator.cli.HexBytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code admins}: other administrators for a running cluster. */
@Command(
        name = "admins",
        description = {
            "List, add or remove the administrators of a running cluster, or replace all of them with --admins or --key.",
            "In a cluster without administrators, a quorum of the replicas' keys signs this"
                    + " reconfiguration, each on its own machine with '${ROOT-COMMAND-NAME} sign'."
        })
public final class AdminsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ChangeOptions.Risky options;

    @Option(
            names = "--admins",
            paramLabel = "K",
            description = "Replace all administrators with this many new ones (default: one per --key).")
    private Integer admins;

    @Option(
            names = "--key",
            paramLabel = "HEX",
            converter = HexBytes.class,
            description = "A public key printed by '${ROOT-COMMAND-NAME} keys new admin-N.key' on an"
                    + " administrator's machine. Repeatable. Any remaining keys are generated here.")
    private List<Bytes> madeElsewhere = List.of();

    @Option(
            names = "--add",
            paramLabel = "CARD",
            description = "Admit this card, keeping the other administrators. Repeatable.")
    private List<Path> added = List.of();

    @Option(
            names = "--remove",
            paramLabel = "N",
            description = "Remove the administrator with this number, keeping the others. Repeatable.")
    private List<Integer> removed = List.of();

    @Option(
            names = "--threshold",
            paramLabel = "M",
            description =
                    "How many administrators must sign a reconfiguration (default: 1). Required with --add, --remove and --keep.")
    private Integer threshold;

    @Option(names = "--keep", description = "Keep all administrators, and change only the threshold.")
    private boolean keep;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (keep || !added.isEmpty() || !removed.isEmpty()) {
            amend();
        } else if (admins != null || !madeElsewhere.isEmpty()) {
            replaceAll();
        } else if (threshold != null) {
            throw CliException.mistake(
                    "nothing has been changed. To change only the threshold, add --keep; to replace all administrators, add --admins");
        } else {
            list(FolderToShow.inForce(spec, options.folder()));
        }
        return 0;
    }

    private void list(ClusterConfig config) {
        PrintWriter out = spec.commandLine().getOut();
        List<PublicKey> keys = config.administrators().keys();
        for (int number = 0; number < keys.size(); number++) {
            out.printf("admin %-4d key %s%n", number, keys.get(number).encoded().toHex());
        }
        out.printf("A change needs %s.%n", ChangeText.signatures(config));
    }

    private void amend() throws IOException, InterruptedException {
        if (threshold == null || admins != null || !madeElsewhere.isEmpty()) {
            throw CliException.mistake(
                    "--add, --remove and --keep need --threshold, and cannot be combined with --admins or --key");
        }
        Reconfiguration.run(options, pending -> {
            List<PublicKey> keys = remaining(pending.inForce().administrators().keys());
            int client = pending.newClientNumber(true);
            for (Path file : added) {
                Card card = Admission.load(file, pending, Role.ADMIN);
                keys.add(Admission.administrator(pending, card));
                if (card.key(Role.CLIENT).isPresent()) {
                    Admission.addClient(pending, card, client++);
                }
            }
            CliException.requireRange("--threshold", threshold, 1, keys.size());
            pending.change().administrators(threshold, keys);
        });
    }

    private List<PublicKey> remaining(List<PublicKey> current) {
        List<PublicKey> keys = new ArrayList<>(current);
        for (int number : removed) {
            if (number < 0 || number >= current.size()) {
                throw CliException.mistake(
                        "there is no administrator " + number + "; the cluster has " + current.size() + ", from 0");
            }
            keys.remove(current.get(number));
        }
        return keys;
    }

    private void replaceAll() throws IOException, InterruptedException {
        int count = admins != null ? admins : madeElsewhere.size();
        if (count < Math.max(1, madeElsewhere.size()) || count > Administrators.MAX_KEYS) {
            throw CliException.mistake(
                    "--admins must be from 1 to " + Administrators.MAX_KEYS + ", and count each --key");
        }
        int needed = threshold == null ? 1 : threshold;
        CliException.requireRange("--threshold", needed, 1, count);
        Reconfiguration.run(options, pending -> {
            int before = pending.inForce().administrators().threshold();
            if (threshold == null && before > needed) {
                spec.commandLine()
                        .getOut()
                        .println("without --threshold, one signature will be enough instead of " + before);
            }
            pending.change().administrators(needed, keys(pending, count));
        });
    }

    private List<PublicKey> keys(PendingChange pending, int count) throws IOException {
        List<PublicKey> keys = new ArrayList<>();
        for (Bytes key : madeElsewhere) {
            keys.add(new PublicKey(pending.inForce().signatureScheme(), key));
        }
        while (keys.size() < count) {
            Path file = pending.folder().newAdministratorKey();
            keys.add(pending.newKey(file, null));
            spec.commandLine().getOut().println("a new administrator's key: " + file);
        }
        spec.commandLine().getOut().println("all earlier keys become invalid");
        return keys;
    }
}
