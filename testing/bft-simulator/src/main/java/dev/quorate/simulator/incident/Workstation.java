package dev.quorate.simulator.incident;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.backup.Machine;
import dev.quorate.core.backup.Reexecution;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.FileStoreSettings;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.simulator.disk.SimulatedDisk;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.OperationsDigest;
import dev.quorate.simulator.observation.Situation;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Where the parties' commands run. The stores of replicas are on their simulated disks. Backups and new stores are real files in a
 * temporary folder, which closing deletes.
 */
public final class Workstation implements Machine, Closeable {
    /** Stands for a command's replay in observations. */
    static final ReplicaId EXECUTOR = new ReplicaId(0);

    private static final FileStoreSettings SETTINGS = new FileStoreSettings(Durability.SYNC, 64 << 10);
    private static final double SHARE_INTERRUPTED = 0.15;

    private final World world;
    private final Duration outage;
    private final Randomness random;
    private final Scratch root;
    private final Map<Path, Disk> disks = new TreeMap<>();
    private final List<Observation.Executed> replayed = new ArrayList<>();
    private List<RequestId> scheduled = List.of();
    private int names;

    /** A command of an operator. */
    @FunctionalInterface
    interface Command<T> {
        T run(Consumer<String> progress) throws IOException;
    }

    private static final class Interruption extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** @param outage by how much its clock is ahead of the virtual time */
    public Workstation(World world, Duration outage) throws IOException {
        this.world = world;
        this.outage = outage;
        this.random = world.seed().stream("interrupted commands");
        this.root = Scratch.temporary("quorate-simulation");
    }

    Path newPath(String name) {
        return root.path().resolve(name + "-" + names++);
    }

    /** A folder without a store. */
    ClusterFolder folder(ClusterConfig config) throws IOException {
        ClusterFolder folder = new ClusterFolder(Files.createDirectory(newPath("party")));
        Files.writeString(folder.configFile(), config.toYaml());
        Files.createDirectory(folder.path().resolve(Reexecution.SCRATCH));
        return folder;
    }

    /** The folder of a replica's party. Commands find their replica by the name of its key file. */
    ClusterFolder folder(ClusterConfig config, ReplicaId replica, Disk disk) throws IOException {
        ClusterFolder folder = folder(config);
        Files.createFile(folder.replicaKey(replica.value()));
        disks.put(Files.createDirectory(folder.storeDirectory(replica.value())), disk);
        return folder;
    }

    /** Runs a command. Sometimes it is interrupted after one of its steps, and then repeated. */
    <T> T run(Command<T> command) throws IOException {
        while (true) {
            int[] stepsLeft = {random.chance(SHARE_INTERRUPTED) ? (int) random.skewed(1, 30) : Integer.MAX_VALUE};
            replayed.clear();
            try {
                return command.run(step -> {
                    if (--stepsLeft[0] == 0) {
                        throw new Interruption();
                    }
                });
            } catch (Interruption e) {
                world.note(Situation.COMMAND_INTERRUPTED, "operator", "repeats an interrupted command");
            }
        }
    }

    /** Replaces all that is on a disk by a store that a command has made. */
    public static void copy(Path store, SimulatedDisk to) throws IOException {
        to.wipe();
        for (String name : new DirectoryDisk(store).list()) {
            to.overwrite(name, Files.readAllBytes(store.resolve(name)));
        }
    }

    /** The batches that the last command has executed. */
    List<Observation.Executed> replayed() {
        return List.copyOf(replayed);
    }

    /** A failure in words that are the same on every machine. */
    public String inWords(Exception failure) {
        return failure.toString().replace(root.path() + File.separator, "");
    }

    @Override
    public Disk disk(Path directory) {
        return disks.containsKey(directory) ? disks.get(directory) : new DirectoryDisk(directory);
    }

    @Override
    public StoreProvider store(Path directory) {
        if (directory.getParent().endsWith(Reexecution.SCRATCH)) {
            // A recovery deletes this store in the end, so no real disk has to sync it.
            return FileStore.on(new SimulatedDisk(0), SETTINGS);
        }
        return FileStore.on(disk(directory), SETTINGS);
    }

    @Override
    public long wallClockMillis() {
        return world.wallClockMillis() + outage.toMillis();
    }

    @Override
    public void replays(Effect effect) {
        if (effect instanceof Effect.Report report && report.notice() instanceof Notice.BatchScheduled batch) {
            scheduled = batch.requests().stream()
                    .filter(request -> !world.changes().contains(request))
                    .toList();
        } else if (effect instanceof Effect.Report report && report.notice() instanceof Notice.RequestExpired expired) {
            world.show(new Observation.Expired(world.now(), expired.request()));
        } else if (effect instanceof Effect.Execute batch) {
            replayed.add(new Observation.Executed(
                    world.now(),
                    EXECUTOR,
                    batch.sequenceNumber(),
                    scheduled,
                    OperationsDigest.of(batch.operations()),
                    batch.operations(),
                    List.of(),
                    batch.timers()));
        }
    }

    @Override
    public void close() throws IOException {
        root.close();
    }
}
