package dev.quorate.operator.change;

import dev.quorate.core.Card.Role;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.FolderToShow;
import dev.quorate.operator.cli.HexBytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code clients}: who may use a cluster. */
@Command(
        name = "clients",
        description = "List or change the clients of a running cluster.",
        subcommands = {
            ClientsCommand.Add.class,
            ClientsCommand.Name.class,
            ClientsCommand.Revoke.class,
            ClientsCommand.BackupRight.class
        })
public final class ClientsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private FolderToShow shown;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        for (ClientInfo client : shown.inForce(spec).clients()) {
            out.printf(
                    "client %-5d key %s%s%s%n",
                    client.id().value(),
                    client.key().encoded().toHex(),
                    client.name().map("  named "::concat).orElse(""),
                    client.mayBackUp() ? "  may back up" : "");
        }
        return 0;
    }

    /** {@code clients add}. */
    @Command(name = "add", description = "Admit one or more clients.")
    static final class Add implements Callable<Integer> {
        @Mixin
        private ChangeOptions options;

        @Parameters(
                index = "1..*",
                paramLabel = "N",
                description = "The number of each new client (default: the next free one).")
        private List<Integer> numbers = List.of();

        @Option(
                names = "--key",
                paramLabel = "HEX",
                converter = HexBytes.class,
                description = "The client's public key, printed by '${ROOT-COMMAND-NAME}"
                        + " keys new' on its machine (default: generate a key in DIR).")
        private Bytes key;

        @Option(
                names = "--readmit",
                description =
                        "Readmit the revoked client N, which regains its id and all data that the service keeps for it.")
        private boolean readmit;

        @Option(names = "--name", paramLabel = "NAME", description = Name.DESCRIPTION)
        private String name;

        @Mixin
        private Admission admission;

        @Override
        public Integer call() throws IOException, InterruptedException {
            if (readmit && numbers.isEmpty()) {
                throw CliException.mistake("--readmit needs the number of the client");
            }
            if (admission.hasCard()) {
                if (key != null || name != null || !numbers.isEmpty()) {
                    throw CliException.mistake("--card cannot be combined with --key, --name or a number");
                }
                Reconfiguration.run(options, pending -> admission.admit(pending, Role.CLIENT));
                return 0;
            }
            if ((key != null || name != null) && numbers.size() > 1) {
                throw CliException.mistake((key != null ? "--key" : "--name") + " is for one client");
            }
            Reconfiguration.run(options, pending -> {
                for (int number : numbers.isEmpty() ? List.of(pending.newClientNumber(key == null)) : numbers) {
                    if (pending.inForce().clientNumbered(number).isPresent()) {
                        throw CliException.mistake("there is a client " + number + " already");
                    }
                    if (!readmit && pending.inForce().revokedClients().contains(number)) {
                        throw CliException.mistake(
                                "client " + number
                                        + " was revoked, and the service may still keep data for it. Leave out the number for a new client, or add --readmit for the same one");
                    }
                    pending.change()
                            .readmitClient(
                                    new ClientId(number),
                                    pending.newKey(pending.folder().clientKey(number), key))
                            .clientName(new ClientId(number), Optional.ofNullable(name));
                }
            });
            return 0;
        }
    }

    /** {@code clients name}. */
    @Command(name = "name", description = "Name a client, giving it the rights that the service grants to that name.")
    static final class Name implements Callable<Integer> {
        static final String DESCRIPTION =
                "The client's name in the service and in receipts: 1 to 64" + " characters from a-z, 0-9 and hyphens.";

        @Mixin
        private ChangeOptions options;

        @Parameters(index = "1", paramLabel = "N", description = "The client's number.")
        private int number;

        @Parameters(index = "2", arity = "0..1", paramLabel = "NAME", description = DESCRIPTION)
        private String name;

        @Option(names = "--remove", description = "Remove the client's name instead.")
        private boolean remove;

        @Override
        public Integer call() throws IOException, InterruptedException {
            if (remove == (name != null)) {
                throw CliException.mistake("give either a NAME or --remove");
            }
            Reconfiguration.run(
                    options, pending -> pending.change().clientName(new ClientId(number), Optional.ofNullable(name)));
            return 0;
        }
    }

    /** {@code clients backup}. */
    @Command(
            name = "backup",
            description = "Allow a client to take backups. It can then read all of the cluster's data.")
    static final class BackupRight implements Callable<Integer> {
        @Mixin
        private ChangeOptions options;

        @Parameters(index = "1", paramLabel = "N", description = "The client's number.")
        private int number;

        @Option(names = "--revoke", description = "Revoke the right instead.")
        private boolean revoke;

        @Override
        public Integer call() throws IOException, InterruptedException {
            Reconfiguration.run(options, pending -> pending.change().mayBackUp(new ClientId(number), !revoke));
            return 0;
        }
    }

    /** {@code clients revoke}. */
    @Command(name = "revoke", description = "Revoke clients, for example because a key was stolen.")
    static final class Revoke implements Callable<Integer> {
        @Mixin
        private ChangeOptions options;

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "N", description = "The number of each client.")
        private List<Integer> numbers;

        @Override
        public Integer call() throws IOException, InterruptedException {
            Reconfiguration.run(
                    options,
                    pending -> numbers.forEach(number -> pending.change().removeClient(new ClientId(number))));
            return 0;
        }
    }
}
