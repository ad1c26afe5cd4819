package dev.quorate.operator;

import dev.quorate.core.Administrators;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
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
            "Make new keys for administrators, in the place of those that a running cluster has.",
            "A cluster without administrators needs the keys of a quorum of its replicas: copy them here."
        })
public final class AdminsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ChangeOptions.Risky options;

    @Option(
            names = "--admins",
            paramLabel = "K",
            description = "How many administrators there will be (default: one for each --key, or 1).")
    private Integer admins;

    @Option(
            names = "--key",
            paramLabel = "HEX",
            converter = HexBytes.class,
            description = "The public part of a key that '${ROOT-COMMAND-NAME} keys new admin-N.key' made on an"
                    + " administrator's machine; repeat it for each. The other keys are made here.")
    private List<Bytes> madeElsewhere = List.of();

    @Option(
            names = "--threshold",
            paramLabel = "M",
            defaultValue = "1",
            description = "How many have to sign a change (default: ${DEFAULT-VALUE}).")
    private int threshold;

    @Override
    public Integer call() throws IOException, InterruptedException {
        int count = admins != null ? admins : Math.max(1, madeElsewhere.size());
        if (count < Math.max(1, madeElsewhere.size()) || count > Administrators.MAX_KEYS) {
            throw CliException.mistake(
                    "--admins has to be from 1 to " + Administrators.MAX_KEYS + ", and count each --key");
        }
        options.carryOut(spec, pending -> pending.change().administrators(threshold, keys(pending, count)));
        return 0;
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
        spec.commandLine().getOut().println("all earlier keys stop counting");
        return keys;
    }
}
