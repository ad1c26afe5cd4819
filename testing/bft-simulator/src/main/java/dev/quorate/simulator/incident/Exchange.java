package dev.quorate.simulator.incident;

import dev.quorate.core.ChangedResults;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.backup.BackupFile;
import dev.quorate.core.backup.BackupReader;
import dev.quorate.core.backup.BackupSet;
import dev.quorate.core.backup.Seeding;
import dev.quorate.core.backup.StoreBackup;
import dev.quorate.core.backup.Trust;
import dev.quorate.core.message.Results;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StoppedStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.core.wire.Envelope;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.disk.SimulatedDisk;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Situation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The backups that the parties have made of their stopped replicas and sent to each other. One faulty party's file may lie. */
public final class Exchange {
    private final World world;
    private final Workstation station;
    private final Randomness random;
    private final Map<ReplicaId, Path> honest = new TreeMap<>();
    private final Set<SequenceNumber> forgedAt = new TreeSet<>();
    private Optional<Path> lie = Optional.empty();
    private ClusterConfig config;

    /** @param config the newest one that a correct party has */
    public Exchange(World world, Workstation station, ClusterConfig config) {
        this.world = world;
        this.station = station;
        this.config = config;
        this.random = world.seed().stream("exchange of backups", world.now());
    }

    /**
     * Each party reads its store. If the files leave a gap, all do so again with the others' files, as the error advises.
     *
     * @param mayFail the replicas whose stores may be lost or damaged
     */
    public void collect(List<SimReplica> replicas, Predicate<SimReplica> mayFail) throws IOException {
        backUpAll(replicas, mayFail);
        try {
            merged().last(Optional.empty());
        } catch (InvalidBackupException e) {
            backUpAll(replicas, mayFail);
        }
        config = merged().config();
    }

    /**
     * No replay gives one side of a split again. If such a checkpoint is stable, the parties leave out the liar's proof of it, or look
     * for its state in their stores. Returns false if the files still prove a checkpoint of the split without holding it.
     */
    public boolean findStateOfSplit(FlawedCode code, List<SimReplica> replicas, Predicate<SimReplica> mayFail)
            throws IOException {
        if (lacksStateOfSplit(code)) {
            leaveOutLie();
            backUpAll(replicas, mayFail);
        }
        return !lacksStateOfSplit(code);
    }

    private boolean lacksStateOfSplit(FlawedCode code) throws IOException {
        BackupSet files = merged();
        return code.hasSplit(files.stable()) && files.stable().isAfter(files.checkpoint());
    }

    private void backUpAll(List<SimReplica> replicas, Predicate<SimReplica> mayFail) throws IOException {
        List<Path> others = files();
        for (SimReplica replica : replicas) {
            try {
                honest.put(replica.id(), backUp(replica.id(), replica.disk(), others));
            } catch (StoreException | ConfigException e) {
                if (!mayFail.test(replica)) {
                    throw e;
                }
            }
        }
    }

    private Path backUp(ReplicaId replica, Disk disk, List<Path> others) throws IOException {
        ClusterFolder folder = station.folder(config, replica, disk);
        Path path = station.newPath("backup-of-" + replica.value());
        return station.run(progress -> {
            try (BackupFile file = new BackupFile(path)) {
                StoreBackup.write(
                        folder,
                        List.of(replica.value()),
                        others,
                        new TreeMap<>(),
                        Optional.empty(),
                        file,
                        progress,
                        station);
                return path;
            }
        });
    }

    /** A faulty party hides records, and invents or voids results in anybody's name. It may also alter the file's bytes. */
    public void addLie(SimReplica liar) throws IOException {
        Path path;
        try {
            path = backUp(liar.id(), forgedStore(liar), List.of());
        } catch (StoreException | ConfigException e) {
            return; // The liar's store is lost, so it sends nothing.
        }
        lie = Optional.of(path);
        if (random.chance(0.2)) {
            byte[] bytes = Files.readAllBytes(path);
            bytes[random.below(bytes.length)] ^= 1;
            Files.write(path, bytes);
        }
        try {
            if (!merged().config().epoch().equals(config.epoch())) {
                leaveOutLie();
            }
            merged().last(Optional.empty());
        } catch (InvalidBackupException e) {
            leaveOutLie();
        }
    }

    private Disk forgedStore(SimReplica liar) throws IOException {
        SimulatedDisk forged = new SimulatedDisk(random.nextLong());
        Path directory = station.folder(config, liar.id(), forged)
                .storeDirectory(liar.id().value());
        BackupSet truth = merged();
        try (StoppedStore own = StoppedStore.open(liar.disk());
                ReplicaStore store = station.store(directory)
                        .open(new StoreOwner(config.clusterId(), liar.id()))
                        .store()) {
            List<LogEntry> records =
                    new ArrayList<>(random.some(own.contents().records(), random.pick(List.of(0.0, 0.7, 1.0))));
            for (int left = random.between(1, 3); left > 0; left--) {
                SequenceNumber at = new SequenceNumber(1
                        + random.between(
                                truth.checkpoint().value(), truth.position().value()));
                forgedAt.add(at);
                Digest digest = random.chance(0.3) ? Results.NONE : Digest.sha256(new byte[left]);
                records.add(new LogEntry.Logged(
                        at,
                        Envelope.unsignedFrame(
                                config, new Results(new ReplicaId(random.below(config.n())), at, digest))));
            }
            store.append(records);
        }
        return forged;
    }

    /** Whether the list names the liar's file alone for some change. */
    boolean exposesLie(ChangedResults changes) {
        return !listedByLiarAlone(changes).isEmpty();
    }

    /** The positions up to the stable checkpoint that are listed as changed only because the liar forged their results. */
    Set<SequenceNumber> invented(ChangedResults changes, SequenceNumber stable) {
        Set<SequenceNumber> positions = listedByLiarAlone(changes);
        positions.removeIf(at -> !forgedAt.contains(at) || at.isAfter(stable));
        return positions;
    }

    private Set<SequenceNumber> listedByLiarAlone(ChangedResults changes) {
        return changes.sources().entrySet().stream()
                .filter(change -> lie.isPresent() && change.getValue().equals(List.of(lie.get())))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns false if the files have no lie. */
    boolean leaveOutLie() {
        boolean hadLie = lie.isPresent();
        lie = Optional.empty();
        return hadLie;
    }

    public boolean hasFileOf(SimReplica replica) {
        return honest.containsKey(replica.id());
    }

    public ClusterConfig config() {
        return config;
    }

    List<Path> files() {
        return Stream.concat(lie.stream(), honest.values().stream()).toList();
    }

    public BackupSet merged() throws IOException {
        return BackupSet.read(files(), Trust.in(config), Optional.of(config), step -> {})
                .on(station);
    }

    /** Gives a replica a new disk with the state of another party's file, if that has one. */
    public void seed(SimReplica replica) throws IOException {
        Path file = random.pick(List.copyOf(honest.values()));
        ClusterFolder folder = station.folder(config);
        int number = replica.id().value();
        try (InputStream in = Files.newInputStream(file)) {
            if (new BackupReader(in, Trust.in(config)).head().checkpoint().equals(SequenceNumber.ZERO)) {
                return;
            }
        }
        station.run(progress -> Seeding.seed(folder, number, file, progress, station));
        replica.damaged();
        Workstation.copy(folder.storeDirectory(number), replica.disk());
        world.note(Situation.STORE_SEEDED, replica.id(), "gets a seeded store");
    }
}
