package dev.quorate.operator.change;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.UsigConfig;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.operator.usig.MadeFor;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigStateException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Creates USIGs for the replicas of a running cluster. */
final class NewUsigs {
    /** How often a replica may have rejoined with another counter, if the cluster had some before. */
    private static final int EPOCHS_AHEAD = 1 << 16;

    private NewUsigs() {}

    /** Makes those of a cluster that has none, or of some of its replicas, and adds them to the change. */
    static void makeAll(PendingChange pending, List<Integer> replicas, UsigChoice choice)
            throws IOException, InterruptedException {
        ClusterFolder folder = pending.folder();
        boolean areFirst = replicas.stream().noneMatch(number -> Files.exists(folder.usigDirectory(number)));
        if (areFirst) {
            for (int number : replicas) {
                note(pending, number, choice);
            }
            // They may have something in common, which is made only here.
            choice.find()
                    .initAll(replicas.stream()
                            .map(number -> choice.contextIn(folder, pending.inForce(), number))
                            .toList());
        }
        for (int number : replicas) {
            make(pending, number, choice);
        }
    }

    /** Makes that of one replica, and adds it to the change. */
    static void make(PendingChange pending, int replica, UsigChoice choice) throws IOException, InterruptedException {
        note(pending, replica, choice);
        while (true) {
            try {
                pending.change().usig(replica, make(pending.folder(), pending.inForce(), replica, choice));
                return;
            } catch (UsigStateException e) {
                // A replica that is behind may still use the counter that it had before.
                if (e.reason() != Reason.IN_USE || !pending.waiting().pause(e.getMessage())) {
                    throw e;
                }
            }
        }
    }

    /** What is made now is of no use if nothing comes of the change. */
    private static void note(PendingChange pending, int replica, UsigChoice choice) throws IOException {
        UsigContext context = choice.contextIn(pending.folder(), pending.inForce(), replica);
        Path directory = context.directory();
        if (!Files.exists(directory)) {
            pending.undo().add(() -> {
                if (Files.exists(directory)) {
                    choice.remove(context);
                }
            });
        } else if (madeBefore(directory, pending.inForce()).isEmpty()) {
            pending.made(MadeFor.file(directory));
        }
    }

    /** Empty unless the USIG there was made for the next change. */
    private static Optional<MadeFor> madeBefore(Path directory, ClusterConfig inForce) throws IOException {
        return MadeFor.in(directory)
                .filter(note -> note.epoch() == inForce.epoch().number() + 1);
    }

    /**
     * Makes that of one replica, once for each epoch: a change that waits for signatures may name it.
     *
     * @return what the others have to know of it
     */
    static UsigIdentity make(ClusterFolder folder, ClusterConfig inForce, int replica, UsigChoice choice)
            throws IOException {
        UsigContext context = choice.contextIn(folder, inForce, replica);
        Path directory = context.directory();
        Optional<MadeFor> before = madeBefore(directory, inForce);
        if (before.isPresent()) {
            if (!before.get().kind().equals(MadeFor.kindOf(choice))) {
                throw CliException.mistake("replica " + replica
                        + " has a USIG of another kind for its next reconfiguration; if nobody will apply that one, delete "
                        + MadeFor.file(directory));
            }
            return before.get().identity();
        }
        KeyFiles.hideFromGit(folder.path());
        long epoch = inForce.epoch().number() + 1;
        UsigIdentity made =
                inForce.usig().isPresent() && inForce.replicaNumbered(replica).isPresent()
                        ? replaceLost(inForce, replica, choice, context)
                        : renew(choice.find(), context, epoch);
        new MadeFor(epoch, MadeFor.kindOf(choice), made).write(directory);
        PrivateFiles.giveToFolderOwner(directory);
        return made;
    }

    /** Creates a USIG for a member. Unlike {@code renew}, {@code init} cannot destroy one that still exists. */
    private static UsigIdentity replaceLost(ClusterConfig inForce, int replica, UsigChoice choice, UsigContext context)
            throws IOException {
        UsigConfig usigs = inForce.usig().orElseThrow();
        if (!choice.equals(UsigChoice.of(usigs))) {
            throw CliException.mistake("replica " + replica + " needs the cluster's kind of USIG, "
                    + MadeFor.kindOf(UsigChoice.of(usigs)) + "; leave out the options that choose another");
        } else if (choice.provider().equals("hmac")) {
            throw CliException.mistake("an hmac USIG is replaced without a command: copy usig.secret from another"
                    + " replica into " + context.directory() + ", move the store away, and start the replica");
        } else if (choice.provider().equals("isolated") && choice.settings().containsKey("socket")) {
            throw CliException.mistake(
                    "only the USIG's own user can replace it, with 'usig-isolated init --generation'");
        }
        long lost = usigs.identity(ClusterFolder.replica(inForce, replica).id()).epoch();
        try {
            return choice.find().init(context, lost + 1);
        } catch (UsigStateException e) {
            if (e.reason() != Reason.ALREADY_INITIALISED && e.reason() != Reason.IN_USE) {
                throw e;
            }
            throw CliException.mistake(
                    "replica " + replica + " has a USIG, which must not be replaced. If it is damaged, or the replica"
                            + " cannot rejoin with it, stop the replica and run 'usig remove' first",
                    e);
        }
    }

    /** In a later epoch than those that the replica had before: its store may still know how far they were. */
    private static UsigIdentity renew(UsigProvider provider, UsigContext context, long least) throws IOException {
        for (long epoch = least; ; epoch++) {
            try {
                return provider.renewForChange(context, epoch);
            } catch (IllegalArgumentException e) {
                if (epoch >= least + EPOCHS_AHEAD) {
                    throw e;
                }
            }
        }
    }
}
