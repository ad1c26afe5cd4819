package dev.quorate.core.backup;

import dev.quorate.core.ChangedResults;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.MapService;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.Stable;
import dev.quorate.core.runtime.Seeds;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.StoppedStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Puts the state of backups into the stores of replicas that have not started yet. */
public final class Seeding {
    /** Makes the rest of a new cluster, once its state is known. */
    @FunctionalInterface
    public interface Founder<T> {
        /**
         * Runs before any store is published.
         *
         * @param old the old cluster's last configuration
         * @param last the last position with data of the old cluster
         * @param changes what the replay has changed or given up
         * @param unrecorded the positions whose results it could not compare
         * @param first the epoch with which the new cluster begins
         */
        T found(ClusterConfig old, SequenceNumber last, ChangedResults changes, NumberRanges unrecorded, Epoch first)
                throws IOException;
    }

    /** More positions than a cluster uses between a backup and its loss: 35 years of a thousand batches a second. */
    public static final long SKIPPED_POSITIONS = 1L << 40;

    private Seeding() {}

    /**
     * Executes the backups up to {@code last}, and gives the resulting state to each store.
     *
     * @param replicas the numbers of those that get a store in the folder; at least one
     * @param service in its initial state
     */
    public static <T> T restore(
            BackupSet backups,
            SequenceNumber last,
            ReplicatedService service,
            ClusterFolder folder,
            Bytes clusterId,
            List<Integer> replicas,
            Founder<T> founder,
            Consumer<String> progress)
            throws IOException {
        try (Closeables open = new Closeables()) {
            List<SeededStore> seeded = new ArrayList<>();
            for (int number : replicas) {
                StoreOwner owner = new StoreOwner(clusterId, new ReplicaId(number));
                seeded.add(open.add(new SeededStore(folder.storeDirectory(number), owner, backups.machine())));
            }
            Replay replay = new Replay(backups, service);
            install(backups, replay, service, seeded.get(0), progress);
            Replay.Outcome outcome = replay.run(last, progress);
            SequenceNumber begin = begin(outcome, clusterId);
            StateImage image = replay.stateForNewCluster(begin);
            for (SeededStore other : seeded.subList(1, seeded.size())) {
                other.loadMap(begin, image, id -> node(service, id), progress);
            }
            for (SeededStore store : seeded) {
                store.keep(begin, image);
            }
            Epoch first = new Epoch(outcome.config().epoch().number() + 1, 0, begin, image.root(begin));
            T founded = founder.found(outcome.config(), outcome.last(), outcome.changes(), outcome.unrecorded(), first);
            for (SeededStore store : seeded) {
                store.publish(List.of());
            }
            return founded;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Where the new cluster begins: far beyond every position of the old one, so that a watch that resumes from there has a gap. The
     * id sets clusters apart that were restored from the same backup. They all stay within the same multiple of
     * {@link #SKIPPED_POSITIONS}, from which the Toolbox derives its fencing tokens.
     */
    private static SequenceNumber begin(Replay.Outcome outcome, Bytes clusterId) {
        long skipped = 2 * SKIPPED_POSITIONS
                - outcome.at().value() % SKIPPED_POSITIONS
                + Math.floorMod(clusterId.unsafeBuffer().getLong(), SKIPPED_POSITIONS / 2);
        return new Window(outcome.config().limits(), SequenceNumber.ZERO)
                .checkpointAtOrAbove(outcome.at().plus(skipped));
    }

    /** Gives the replay the state of the backups. Its map goes into {@code store}. */
    static void install(
            BackupSet backups, Replay replay, ReplicatedService service, SeededStore store, Consumer<String> progress)
            throws IOException {
        SequenceNumber at = backups.checkpoint();
        List<StateImage> state = new ArrayList<>();
        backups.base().readState((image, nodes) -> {
            store.loadMap(at, image, nodes, progress);
            state.add(image);
        });
        if (ForwardingService.unwrap(service) instanceof MapService own) {
            own.serviceMap().attach(MapStore.open(store.engine(), MapStore.Memory.ofHeap()));
        }
        if (!state.isEmpty()) {
            replay.install(at, state.remove(0));
        }
    }

    static Bytes node(ReplicatedService service, NodeId id) throws IOException {
        return ((MapService) ForwardingService.unwrap(service))
                .serviceMap()
                .store()
                .find(id)
                .orElseThrow(() -> new IOException("the map that was just written is damaged: check the disk"));
    }

    /**
     * Puts a backup's state into the empty store of a replica of the same cluster. The replica need not be a member yet.
     *
     * @return the position of the state
     */
    public static SequenceNumber seed(
            ClusterFolder folder, int number, Path backup, Consumer<String> progress, Machine machine)
            throws IOException {
        ClusterConfig config = folder.config();
        StoreOwner owner = new StoreOwner(config.clusterId(), new ReplicaId(number));
        SeededStore.requireNone(folder.storeDirectory(number));
        VerifiedFile file = VerifiedFile.readAll(
                        List.of(backup),
                        Trust.in(config, head -> "Use the current cluster.yaml, and take a new backup")
                                .withUsigOf(folder.path()),
                        progress)
                .get(0);
        SequenceNumber at = file.head().checkpoint();
        if (at.equals(SequenceNumber.ZERO)) {
            throw new InvalidBackupException(backup + " holds no checkpoint: take a new backup");
        } else if (BackupSet.BY_EPOCH.compare(file.config(), config) > 0) {
            throw new ConfigException(backup + " is from " + file.config().epoch() + ", but " + folder.configFile()
                    + " is still from " + config.epoch() + ": copy the current cluster.yaml from a running replica");
        }
        try (SeededStore store = new SeededStore(folder.storeDirectory(number), owner, machine)) {
            file.readState((image, nodes) -> {
                store.loadMap(at, image, nodes, progress);
                if (file.config().versions().service() == config.versions().service()) {
                    store.keep(at, image); // Otherwise the service would misread it. The map's nodes still help.
                }
            });
            store.publish(proof(file.head(), config, number));
        }
        return at;
    }

    /** Whether a directory holds no store, as a new disk does. */
    public static boolean isEmpty(Path directory) throws IOException {
        return SeededStore.isEmpty(directory);
    }

    /** Whether a directory holds a seeded store with which no replica has started. */
    public static boolean isSeeded(Path directory) throws IOException {
        try (StoppedStore store = StoppedStore.open(new DirectoryDisk(directory))) {
            return Seeds.isUnused(store.contents());
        } catch (StoreException e) {
            return false; // A replica runs on it, or this program did not write it.
        }
    }

    /** A replica keeps a state of its own epoch only together with the certificate, which moves its window there. */
    private static List<LogEntry.Logged> proof(BackupHead head, ClusterConfig config, int number) {
        return config
                .replicaNumbered(number)
                .filter(self -> head.checkpoint().isAfter(config.epoch().begin()))
                .map(self -> Envelope.unsignedFrame(config, new Stable(self.id(), head.certificate())))
                .map(frame -> new LogEntry.Logged(head.checkpoint(), frame))
                .stream()
                .toList();
    }
}
