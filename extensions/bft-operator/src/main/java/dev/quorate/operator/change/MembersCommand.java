package dev.quorate.operator.change;

import dev.quorate.core.Address;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.config.ChangeText;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.AddressArgument;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClusterSummary;
import dev.quorate.operator.cli.FolderToShow;
import dev.quorate.operator.cli.HexBytes;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code members}: which replicas a cluster has, and other ones while it runs. */
@Command(
        name = "members",
        description = {
            "List or change the replicas of a running cluster.",
            "A replica keeps its number as long as it is a member. The number names its files, and identifies it in commands."
        },
        subcommands = {
            MembersCommand.Add.class,
            MembersCommand.Remove.class,
            MembersCommand.Replace.class,
            MembersCommand.Move.class,
            MembersCommand.NewUsig.class
        })
public final class MembersCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private FolderToShow shown;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ClusterConfig config = shown.inForce(spec);
        PrintWriter out = spec.commandLine().getOut();
        out.println(ClusterSummary.line(config));
        for (ReplicaInfo replica : config.replicas()) {
            out.printf(
                    "replica %-4d %-24s key %s%n",
                    replica.number(),
                    ChangeText.address(replica),
                    replica.key().encoded().toHex());
        }
        out.printf("A change needs %s.%n", ChangeText.signatures(config));
        return 0;
    }

    /** {@code members add}. */
    @Command(
            name = "add",
            description = "Add a replica. Start it with the current cluster.yaml, and it fetches the state.")
    static final class Add implements Callable<Integer> {
        @Mixin
        private ChangeOptions.Risky options;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "ADDRESS",
                converter = AddressArgument.class,
                description = Newcomer.ADDRESS)
        private Address address;

        @Mixin
        private Newcomer newcomer;

        @Override
        public Integer call() throws IOException, InterruptedException {
            newcomer.join(options, address, Optional.empty(), _ -> {});
            return 0;
        }
    }

    /** {@code members remove}. */
    @Command(name = "remove", description = "Remove a replica. It stops by itself after a few seconds.")
    static final class Remove implements Callable<Integer> {
        @Mixin
        private ChangeOptions options;

        @Parameters(index = "1", paramLabel = "N", description = "The replica's number.")
        private int number;

        @Mixin
        private BackupRights rights;

        @Override
        public Integer call() throws IOException, InterruptedException {
            Reconfiguration.run(options, pending -> {
                pending.change().removeReplica(pending.idOf(number));
                rights.decide(pending);
            });
            return 0;
        }
    }

    /** {@code members replace}. */
    @Command(name = "replace", description = "Replace a replica, which may be broken or lost, with a new one.")
    static final class Replace implements Callable<Integer> {
        @Mixin
        private ChangeOptions.Risky options;

        @Parameters(index = "1", paramLabel = "N", description = "The number of the replica to replace.")
        private int leaving;

        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "ADDRESS",
                converter = AddressArgument.class,
                description = Newcomer.ADDRESS)
        private Address address;

        @Mixin
        private Newcomer newcomer;

        @Mixin
        private BackupRights rights;

        @Override
        public Integer call() throws IOException, InterruptedException {
            newcomer.join(options, address, Optional.of(leaving), rights::decide);
            return 0;
        }
    }

    /** {@code members usig}. */
    @Command(
            name = "usig",
            description =
                    "Accept a new USIG for a replica that has lost its own and cannot create one that the others trust.")
    static final class NewUsig implements Callable<Integer> {
        @Mixin
        private ChangeOptions.Risky options;

        @Parameters(index = "1", paramLabel = "N", description = "The replica's number.")
        private int number;

        @Parameters(
                index = "2",
                paramLabel = "HEX",
                converter = HexBytes.class,
                description =
                        "The new USIG's identity, as printed by 'keys usig', 'usig-isolated init' or the replica's log.")
        private Bytes encoded;

        @Override
        public Integer call() throws IOException, InterruptedException {
            Reconfiguration.run(options, pending -> {
                UsigConfig usigs =
                        pending.inForce().usig().orElseThrow(() -> CliException.mistake("pbft has no USIGs"));
                long generation = usigs.identity(pending.idOf(number)).epoch();
                UsigIdentity identity = UsigIdentity.decode(encoded);
                if (identity.epoch() <= generation) {
                    throw CliException.mistake(
                            "the new USIG needs a generation above " + generation + ", not " + identity.epoch()
                                    + "; create it with 'keys usig' and the current cluster.yaml, or with usig-isolated and --generation "
                                    + (generation + 1));
                }
                // One that the other replicas cannot verify would stop them.
                UsigChoice choice = UsigChoice.of(usigs);
                choice.find().verifier(choice.contextIn(pending.folder(), pending.inForce(), number), identity);
                pending.change().usig(number, identity);
            });
            return 0;
        }
    }

    /** {@code members move}. */
    @Command(
            name = "move",
            description = {
                "Change a replica's address.",
                "The replica listens there from then on. To move it to another machine, stop it,"
                        + " copy all its files, change the address, and start it there. Never start it on both."
            })
    static final class Move implements Callable<Integer> {
        @Mixin
        private ChangeOptions.Risky options;

        @Parameters(index = "1", paramLabel = "N", description = "The replica's number.")
        private int number;

        @Parameters(
                index = "2",
                paramLabel = "ADDRESS",
                converter = AddressArgument.class,
                description = AddressArgument.DESCRIPTION)
        private Address address;

        @Override
        public Integer call() throws IOException, InterruptedException {
            Reconfiguration.run(
                    options,
                    pending -> pending.change().moveReplica(pending.idOf(number), address.host(), address.port()));
            return 0;
        }
    }
}
