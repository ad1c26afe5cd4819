package dev.quorate.operator.change;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.DurableWrite;
import dev.quorate.crypto.KeyFiles;
import dev.quorate.crypto.PrivateFiles;
import dev.quorate.crypto.TextFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigStateException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;

/** Creates USIGs for the replicas of a running cluster. */
final class NewUsigs {
    /** How often a replica may have rejoined with another counter, if the cluster had some before. */
    private static final int EPOCHS_AHEAD = 1 << 16;

    /** In a counter's directory: for which epoch of the cluster it was made, its kind, and its identity; a line for each. */
    private static final String MADE_FOR = "made-for";

    private static final int MAX_MADE_FOR_BYTES = 1 << 20;

    private NewUsigs() {}

    /** Makes those of a cluster that has none, or of some of its replicas, and adds them to the change. */
    static void makeAll(PendingChange pending, List<Integer> replicas, UsigChoice choice)
            throws IOException, InterruptedException {
        ClusterFolder folder = pending.folder();
        boolean areFirst = replicas.stream().noneMatch(number -> Files.exists(folder.usigDirectory(number)));
        if (areFirst) {
            for (int number : replicas) {
                note(pending, number);
            }
            // They may have something in common, which is made only here.
            choice.find()
                    .initAll(replicas.stream()
                            .map(number -> new UsigContext(folder.usigDirectory(number), choice.settings()))
                            .toList());
        }
        for (int number : replicas) {
            make(pending, number, choice);
        }
    }

    /** Makes that of one replica, and adds it to the change. */
    static void make(PendingChange pending, int replica, UsigChoice choice) throws IOException, InterruptedException {
        note(pending, replica);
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
    private static void note(PendingChange pending, int replica) throws IOException {
        Path directory = pending.folder().usigDirectory(replica);
        if (madeBefore(directory, pending.inForce()).isEmpty()) {
            pending.made().add(Files.exists(directory) ? directory.resolve(MADE_FOR) : directory);
        }
    }

    /** The lines of {@link #MADE_FOR}; none unless the counter there was made for the next change. */
    private static List<String> madeBefore(Path directory, ClusterConfig inForce) throws IOException {
        Path file = directory.resolve(MADE_FOR);
        List<String> lines = Files.exists(file)
                ? TextFiles.read(file, MAX_MADE_FOR_BYTES).lines().toList()
                : List.of();
        String next = String.valueOf(inForce.epoch().number() + 1);
        return lines.size() == 3 && lines.get(0).equals(next) ? lines : List.of();
    }

    /**
     * Makes that of one replica, once for each epoch: a change that waits for signatures may name it.
     *
     * @return what the others have to know of it
     */
    static UsigIdentity make(ClusterFolder folder, ClusterConfig inForce, int replica, UsigChoice choice)
            throws IOException {
        Path directory = folder.usigDirectory(replica);
        Path file = directory.resolve(MADE_FOR);
        long epoch = inForce.epoch().number() + 1;
        String kind = choice.provider() + " " + new TreeMap<>(choice.settings());
        List<String> before = madeBefore(directory, inForce);
        if (!before.isEmpty()) {
            if (!before.get(1).equals(kind)) {
                throw CliException.mistake("replica " + replica
                        + " has a USIG of another kind for its next reconfiguration; if nobody will apply that one, delete "
                        + file);
            }
            return UsigIdentity.decode(Bytes.fromHex(before.get(2)));
        }
        KeyFiles.hideFromGit(folder.path());
        UsigIdentity made = renew(choice.find(), new UsigContext(directory, choice.settings()), epoch);
        Files.createDirectories(directory);
        DurableWrite.FOLDER_FILE.replace(
                file, epoch + "\n" + kind + "\n" + made.encode().toHex() + "\n");
        PrivateFiles.giveToFolderOwner(directory);
        return made;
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
