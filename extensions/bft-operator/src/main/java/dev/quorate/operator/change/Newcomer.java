package dev.quorate.operator.change;

import dev.quorate.core.Address;
import dev.quorate.core.Card;
import dev.quorate.core.Card.Role;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.backup.Seeding;
import dev.quorate.core.runtime.EpochFile;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.operator.cli.AddressArgument;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.HexBytes;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A replica that joins a running cluster: by its card, or with files that the command makes. */
final class Newcomer {
    static final String ADDRESS = AddressArgument.DESCRIPTION + " Omit it with --card.";

    @Mixin
    private Admission admission;

    @Option(
            names = "--key",
            paramLabel = "HEX",
            converter = HexBytes.class,
            description = "The replica's public key, printed by '${ROOT-COMMAND-NAME}"
                    + " keys new' on its machine (default: generate a key in DIR).")
    private Bytes key;

    @Option(
            names = "--identity",
            paramLabel = "HEX",
            converter = HexBytes.class,
            description =
                    "With minbft: the USIG identity printed by '${ROOT-COMMAND-NAME} keys usig' on the replica's machine.")
    private Bytes usig;

    /** Null if an earlier run of the command has made the change. */
    private Integer number;

    /**
     * Makes the change, and says how to start the replica.
     *
     * @param address null if a card has it
     * @param leaving the number of the replica that it replaces, if any
     * @param rest completes the change
     */
    void join(ChangeOptions options, Address address, Optional<Integer> leaving, Reconfiguration.Plan rest)
            throws IOException, InterruptedException {
        if (admission.hasCard() == (address != null) || (admission.hasCard() && (key != null || usig != null))) {
            throw CliException.mistake("give either --card, or an ADDRESS with or without --key and --identity");
        }
        ClusterConfig next = Reconfiguration.run(options, pending -> {
            Optional<ReplicaId> place = leaving.map(pending::idOf);
            number = newNumber(pending.folder(), pending.inForce(), key == null);
            if (admission.hasCard()) {
                Card card = admission.admit(pending, Role.REPLICA);
                Admission.admitUsig(pending, card, number);
                add(pending, place, card.address().orElseThrow(), card.keys().get(Role.REPLICA));
            } else {
                add(pending, place, address, makeFiles(pending));
            }
            rest.add(pending);
        });
        if (number == null) {
            number = highestNumber(next);
        }
        if (next.replicaNumbered(number).isPresent()) {
            Program program = Program.of(options.command());
            Optional<String> start = admission.hasCard()
                    ? Optional.of(program.joinCommand() + " DIR --fingerprint FINGERPRINT")
                    : program.startCommand(options.folder().path(), number);
            options.command()
                    .commandLine()
                    .getOut()
                    .println("Start it with this cluster.yaml"
                            + start.map(": "::concat).orElse(""));
        }
    }

    private void add(PendingChange pending, Optional<ReplicaId> place, Address at, PublicKey its) {
        for (ReplicaInfo member : pending.inForce().replicas()) {
            if (Address.of(member).isSameAs(at) && !place.equals(Optional.of(member.id()))) {
                throw CliException.mistake(
                        "nothing has been changed: replica " + member.number() + " is a member at " + at + " already");
            }
        }
        if (place.isPresent()) {
            pending.change().replaceReplica(place.get(), number, at.host(), at.port(), its);
        } else {
            pending.change().addReplica(number, at.host(), at.port(), its);
        }
    }

    /** The number of a replica that was never there, also if the files of one that was removed are still here. */
    private static int newNumber(ClusterFolder folder, ClusterConfig inForce, boolean avoidsKeys) throws IOException {
        int number = Math.max(highestNumber(inForce), highestFormerNumber(folder, inForce)) + 1;
        while ((avoidsKeys && Files.exists(folder.replicaKey(number))) || hasUsedStore(folder, number)) {
            number++;
        }
        return number;
    }

    /** Clients that have pinned no key would take the newcomer for the removed replica whose number it has. */
    private static int highestFormerNumber(ClusterFolder folder, ClusterConfig inForce) throws IOException {
        int highest = 0;
        for (Path file : EpochFile.configurationsIn(folder)) {
            try {
                ClusterConfig former = ClusterConfig.load(file);
                highest = former.clusterId().equals(inForce.clusterId())
                        ? Math.max(highest, highestNumber(former))
                        : highest;
            } catch (ConfigException e) {
                // A damaged copy must not keep a failed replica from being replaced.
            }
        }
        return highest;
    }

    private static int highestNumber(ClusterConfig config) {
        return config.replicas().stream().mapToInt(ReplicaInfo::number).max().orElseThrow();
    }

    /** A seeded store waits for the new replica. */
    private static boolean hasUsedStore(ClusterFolder folder, int number) throws IOException {
        Path store = folder.storeDirectory(number);
        return !Seeding.isEmpty(store) && !Seeding.isSeeded(store);
    }

    /** Makes what was not made elsewhere, and returns the replica's key. */
    private PublicKey makeFiles(PendingChange pending) throws IOException, InterruptedException {
        PublicKey made = pending.newKey(pending.folder().replicaKey(number), key);
        if (key == null) {
            pending.folder().markAsNew(number);
            pending.made(pending.folder().firstStart(number));
        }
        if (pending.inForce().usig().isPresent()) {
            addUsig(pending, UsigChoice.of(pending.inForce().usig().get()));
        }
        return made;
    }

    private void addUsig(PendingChange pending, UsigChoice choice) throws IOException, InterruptedException {
        if (usig != null) {
            pending.change().usig(number, UsigIdentity.decode(usig));
        } else if (key == null) {
            choice.requireNoDevice("Run 'card --protocol minbft --usig " + choice.provider()
                    + "' there, and admit the card with --card");
            NewUsigs.make(pending, number, choice);
        } else {
            throw CliException.mistake(
                    "replica " + number
                            + " also needs a USIG: run 'keys usig' on the machine with its key, and pass the output with --identity");
        }
    }
}
