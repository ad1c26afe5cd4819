package dev.quorate.operator;

import dev.quorate.core.Address;
import dev.quorate.core.ChangeText;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code members}: which replicas a cluster has, and other ones while it runs. */
@Command(
        name = "members",
        description = {
            "Show the replicas of a cluster, or change them while it runs.",
            "A replica keeps its number for as long as it is a member. Its files are named after this number, and you"
                    + " start it by this number."
        },
        subcommands = {
            MembersCommand.Add.class,
            MembersCommand.Remove.class,
            MembersCommand.Replace.class,
            MembersCommand.Move.class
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
        out.println(summary(config));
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

    /** What a cluster is like, in one line. */
    static String summary(ClusterConfig config) {
        return "%s, %s: %d replicas, of which %d may be faulty"
                .formatted(config.protocol().configName(), config.epoch(), config.n(), config.f());
    }

    /** The number of a replica that was never there, also if the files of one that was removed are still here. */
    private static int newNumber(ClusterFolder folder, ClusterConfig inForce, boolean makesKey) {
        int number =
                inForce.replicas().stream().mapToInt(ReplicaInfo::number).max().orElse(-1) + 1;
        while ((makesKey && Files.exists(folder.replicaKey(number))) || Files.exists(folder.storeDirectory(number))) {
            number++;
        }
        return number;
    }

    /** A replica that joins: one more, or in the place of another. */
    static final class Newcomer {
        @Option(
                names = "--key",
                paramLabel = "HEX",
                converter = HexBytes.class,
                description =
                        "The public part of its key, if '${ROOT-COMMAND-NAME} keys new' made that on its machine.")
        private Bytes key;

        @Option(
                names = "--identity",
                paramLabel = "HEX",
                converter = HexBytes.class,
                description = "With minbft: what '${ROOT-COMMAND-NAME} keys usig' has shown on its machine.")
        private Bytes usig;

        private int number;

        /** Chooses its number, and makes its files. Returns its key. */
        private PublicKey prepare(PendingChange pending) throws IOException, InterruptedException {
            number = newNumber(pending.folder(), pending.inForce(), key == null);
            PublicKey made = pending.newKey(pending.folder().replicaKey(number), key);
            if (key == null) {
                pending.folder().neverStarted(number);
                pending.made().add(pending.folder().firstStart(number));
            }
            if (pending.inForce().usig().isPresent()) {
                prepareUsig(pending, UsigChoice.of(pending.inForce().usig().get()));
            }
            return made;
        }

        private void prepareUsig(PendingChange pending, UsigChoice choice) throws IOException, InterruptedException {
            if (usig != null) {
                pending.change().usig(number, UsigIdentity.decode(usig));
            } else if (key == null) {
                NewUsigs.make(pending, number, choice);
            } else {
                throw CliException.mistake("replica " + number + " needs a trusted counter, too: make it where its key"
                        + " is, with 'keys usig', and give what that shows with --identity");
            }
        }

        private void sayHowToStart(CommandSpec spec, ChangeOptions options, ClusterConfig next) {
            next.replicaNumbered(number)
                    .ifPresent(added -> spec.commandLine()
                            .getOut()
                            .println("Start it with this cluster.yaml"
                                    + Program.of(spec)
                                            .startCommand(options.folder().path(), number)
                                            .map(": "::concat)
                                            .orElse("")));
        }
    }

    /** {@code members add}. */
    @Command(name = "add", description = "Add a replica. It starts with the current cluster.yaml, and gets the state.")
    static final class Add implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private ChangeOptions options;

        @Parameters(
                index = "1",
                paramLabel = "ADDRESS",
                converter = AddressArgument.class,
                description = AddressArgument.DESCRIPTION)
        private Address address;

        @Mixin
        private Newcomer newcomer;

        @Override
        public Integer call() throws IOException, InterruptedException {
            ClusterConfig next = options.carryOut(spec, pending -> {
                PublicKey key = newcomer.prepare(pending);
                pending.change().addReplica(newcomer.number, address.host(), address.port(), key);
            });
            newcomer.sayHowToStart(spec, options, next);
            return 0;
        }
    }

    /** {@code members remove}. */
    @Command(name = "remove", description = "Remove a replica. It stops by itself after a few seconds.")
    static final class Remove implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private ChangeOptions options;

        @Parameters(index = "1", paramLabel = "N", description = "The number of the replica.")
        private int number;

        @Override
        public Integer call() throws IOException, InterruptedException {
            options.carryOut(spec, pending -> pending.change().removeReplica(pending.idOf(number)));
            return 0;
        }
    }

    /** {@code members replace}. */
    @Command(
            name = "replace",
            description = "Put another machine in the place of a replica, which may be broken or lost.")
    static final class Replace implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private ChangeOptions.Risky options;

        @Parameters(index = "1", paramLabel = "N", description = "The number of the replica that leaves.")
        private int leaving;

        @Parameters(
                index = "2",
                paramLabel = "ADDRESS",
                converter = AddressArgument.class,
                description = AddressArgument.DESCRIPTION)
        private Address address;

        @Mixin
        private Newcomer newcomer;

        @Override
        public Integer call() throws IOException, InterruptedException {
            ClusterConfig next = options.carryOut(spec, pending -> {
                ReplicaId place = pending.idOf(leaving);
                PublicKey key = newcomer.prepare(pending);
                pending.change().replaceReplica(place, newcomer.number, address.host(), address.port(), key);
            });
            newcomer.sayHowToStart(spec, options, next);
            return 0;
        }
    }

    /** {@code members move}. */
    @Command(
            name = "move",
            description = {
                "Tell everybody that a replica has another address.",
                "It listens there from then on. To take it to another machine, stop it, copy all of its files, change"
                        + " the address, and start it there. Never start it on both."
            })
    static final class Move implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private ChangeOptions.Risky options;

        @Parameters(index = "1", paramLabel = "N", description = "The number of the replica.")
        private int number;

        @Parameters(
                index = "2",
                paramLabel = "ADDRESS",
                converter = AddressArgument.class,
                description = AddressArgument.DESCRIPTION)
        private Address address;

        @Override
        public Integer call() throws IOException, InterruptedException {
            options.carryOut(
                    spec,
                    pending -> pending.change().moveReplica(pending.idOf(number), address.host(), address.port()));
            return 0;
        }
    }
}
