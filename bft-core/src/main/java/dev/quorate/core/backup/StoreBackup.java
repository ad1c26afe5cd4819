package dev.quorate.core.backup;

import dev.quorate.core.Backup;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.runtime.StoredReplica;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.Recovered;
import dev.quorate.core.storage.StoppedStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.StoredSnapshot;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Makes a backup from the stores of stopped replicas: their newest certified state, and what their logs prove after it. */
public final class StoreBackup {
    /**
     * The file that was written.
     *
     * @param stable the newest checkpoint that is known to be stable. If the file ends before it, it needs another one
     * @param intact how many of the stores that were read have all their records
     * @param incomplete the stores that have lost records, and so do not count as survivors
     * @param missing for people: each state that a store has, and that the file neither holds nor reaches with its batches
     */
    public record Outcome(
            Backup backup, SequenceNumber stable, int intact, List<Path> incomplete, List<String> missing) {}

    private record Source(Path directory, StoppedStore store, StoredReplica replica) {}

    /** A certified state that is complete; without an image at position 0. */
    private record State(StableCertificate certificate, Optional<StateImage> image) {}

    private final List<Source> sources;
    private final List<VerifiedFile> others;
    private final Consumer<String> progress;
    /** Why a state of the stores cannot be used, by its position. */
    private final NavigableMap<SequenceNumber, String> unusable = new TreeMap<>();

    /** Null until a state has a map. */
    private StoredNodes nodes;

    private StoreBackup(List<Source> sources, List<VerifiedFile> others, Consumer<String> progress) {
        this.sources = sources;
        this.others = others;
        this.progress = progress;
    }

    /**
     * Reads the stores of these replicas, and writes the backup. Changes nothing in the folder.
     *
     * @param others backups of other stores. Their certificates may prove a newer state than these stores can by themselves, and their
     *     nodes replace damaged ones
     * @param upTo a position to which a restore has to be able to go back
     * @throws StoreException if a store is in use, belongs to another replica, or has nothing that can be proven
     * @throws ConfigException if the stores no longer reach back to {@code upTo}
     */
    public static Outcome write(
            ClusterFolder folder,
            Collection<Integer> replicas,
            List<Path> others,
            SortedMap<String, Bytes> serviceFiles,
            Optional<SequenceNumber> upTo,
            BackupTarget target,
            Consumer<String> progress)
            throws IOException {
        return write(folder, replicas, others, serviceFiles, upTo, target, progress, Machine.LOCAL);
    }

    /** Reads the stores from the disks of {@code machine}. */
    public static Outcome write(
            ClusterFolder folder,
            Collection<Integer> replicas,
            List<Path> others,
            SortedMap<String, Bytes> serviceFiles,
            Optional<SequenceNumber> upTo,
            BackupTarget target,
            Consumer<String> progress,
            Machine machine)
            throws IOException {
        ClusterConfig given = folder.config();
        Trust trust = Trust.in(given).withUsigOf(folder.path());
        try (Closeables open = new Closeables()) {
            List<Source> sources = new ArrayList<>();
            for (int number : new TreeSet<>(replicas)) {
                progress.accept("reading " + folder.storeDirectory(number));
                sources.add(source(folder.storeDirectory(number), given, number, open, machine));
            }
            return new StoreBackup(sources, VerifiedFile.readAll(others, trust, progress), progress)
                    .write(target, serviceFiles, upTo, trust.usig());
        }
    }

    private static Source source(Path directory, ClusterConfig given, int number, Closeables open, Machine machine)
            throws IOException {
        ReplicaId id = ClusterFolder.replica(given, number).id();
        StoppedStore store = open.add(StoppedStore.open(machine.disk(directory)));
        StoreOwner expected = new StoreOwner(given.clusterId(), new ReplicaId(number));
        if (store.owner().isPresent() && !store.owner().get().equals(expected)) {
            throw new StoreException(
                    StoreException.Reason.FOREIGN,
                    directory + " is the store of " + store.owner().get() + ", not of " + expected);
        } else if (store.contents().condition() == Condition.FRESH) {
            throw new ConfigException(
                    "there is nothing in " + directory + ": name only replicas that have their stores");
        }
        return new Source(directory, store, new StoredReplica(store.contents(), given, id));
    }

    private Outcome write(
            BackupTarget target, SortedMap<String, Bytes> serviceFiles, Optional<SequenceNumber> upTo, Path usig)
            throws IOException {
        BackupHead epoch = newestEpoch();
        ClusterConfig config = epoch.config();
        Tail tail = readLogs(config, usig);
        others.stream()
                .filter(other -> other.config().fingerprint().equals(config.fingerprint()))
                .forEach(other -> tail.addAll(other.tail()));
        State state = newestState(
                tail.certificates().headMap(upTo.orElse(tail.certificates().lastKey()), true));
        SequenceNumber at = state.certificate().sequenceNumber();
        SequenceNumber end = tail.end(at);
        if (upTo.isPresent() && upTo.get().isAfter(end)) {
            throw notReached(upTo.get(), tail);
        }
        noteUncertified(tail.certificates().lastKey());
        List<String> missing = List.copyOf(unusable.tailMap(end, false).values());
        List<Bytes> frames = tail.framesAfter(at);
        if (!missing.isEmpty() && state.image().isEmpty() && frames.isEmpty()) {
            // Such a file would restore to an empty cluster.
            throw new StoreException(
                    StoreException.Reason.DAMAGED,
                    "no backup was written: " + String.join("; ", missing)
                            + ". Add another store's backup with --with, or restore an older backup");
        }

        BackupWriter writer =
                target.begin(new BackupHead(config, epoch.handovers(), state.certificate(), serviceFiles));
        if (state.image().isPresent()) {
            Optional<CopiedNodes> counted =
                    state.image().get().map().map(map -> new CopiedNodes(map, "copying the map", progress));
            writer.state(state.image().get(), id -> counted.orElseThrow().add(nodes.read(id)));
        }
        for (Bytes frame : frames) {
            writer.frame(frame);
        }
        writer.finish(end);
        progress.accept("verifying the backup");
        Backup backup = target.publish(Trust.inFingerprint(config.fingerprint()).withUsig(usig));
        return new Outcome(
                backup,
                tail.certificates().lastKey(),
                sources.size() - incomplete().size(),
                incomplete(),
                missing);
    }

    private static ConfigException notReached(SequenceNumber upTo, Tail tail) {
        SequenceNumber stable = tail.certificates().lastKey();
        return new ConfigException(
                stable.isAfter(upTo)
                        ? "these stores cannot go back to position " + upTo.value() + ": the checkpoint at position "
                                + stable.value()
                                + " has replaced their earlier states and batches. Try the store of the replica that was stopped first, or use an older backup"
                        : "these stores do not reach position " + upTo.value() + ": omit --up-to");
    }

    /** A head without a state: the newest configuration that a store or a file proves, with the way there. */
    private BackupHead newestEpoch() {
        Stream<BackupHead> ofStores = sources.stream()
                .map(Source::replica)
                .map(replica -> new BackupHead(
                        replica.config(),
                        replica.handoversTo(replica.config().epoch()),
                        StableCertificate.INITIAL,
                        new TreeMap<>()));
        Stream<BackupHead> ofFiles =
                others.stream().filter(VerifiedFile::isConfigProven).map(VerifiedFile::head);
        return Stream.concat(ofStores, ofFiles)
                .max(Comparator.comparing(BackupHead::config, BackupSet.BY_EPOCH)
                        .thenComparingInt(head -> head.handovers().size()))
                .orElseThrow(() -> new ConfigException("name at least one replica whose store is to be read"));
    }

    private Tail readLogs(ClusterConfig config, Path usig) throws IOException {
        Tail tail = new Tail(config, usig);
        for (Source source : sources) {
            progress.accept("verifying the log of " + source.directory());
            tail.addLog(source.replica(), source.directory());
        }
        return tail;
    }

    private State newestState(NavigableMap<SequenceNumber, StableCertificate> certificates) throws IOException {
        for (StableCertificate certificate : certificates.descendingMap().values()) {
            SequenceNumber at = certificate.sequenceNumber();
            if (!hasSnapshot(at)) {
                continue;
            }
            Optional<StateImage> image = sources.stream()
                    .flatMap(source -> source.replica().state(at, certificate.root()).stream())
                    .findFirst();
            Optional<String> lack = image.isEmpty()
                    ? Optional.of("its snapshot is damaged, or is not the one that the replicas have signed")
                    : lackOfMap(image.get());
            if (lack.isEmpty()) {
                return new State(certificate, image);
            }
            unusable.put(at, "the state at position " + at.value() + " is incomplete: " + lack.get());
        }
        return new State(StableCertificate.INITIAL, Optional.empty());
    }

    private boolean hasSnapshot(SequenceNumber at) {
        return sources.stream()
                .flatMap(source -> source.store().contents().snapshots().stream())
                .anyMatch(snapshot -> snapshot.sequenceNumber().equals(at));
    }

    private Optional<String> lackOfMap(StateImage image) throws IOException {
        if (image.map().isEmpty()) {
            return Optional.empty();
        }
        nodes = nodes == null
                ? new StoredNodes(sources.stream().map(Source::store).toList(), others)
                : nodes;
        return nodes.lack(image.map().get(), progress);
    }

    /** In an intact store, such a state is only not stable yet. Any other store may have lost its certificate. */
    private void noteUncertified(SequenceNumber stable) {
        for (Source source : sources) {
            Recovered contents = source.store().contents();
            for (StoredSnapshot snapshot : contents.snapshots()) {
                SequenceNumber at = snapshot.sequenceNumber();
                if (contents.condition() != Condition.INTACT && at.isAfter(stable)) {
                    unusable.put(
                            at,
                            source.directory() + " has a state at position " + at.value()
                                    + ", but no signatures that prove it");
                }
            }
        }
    }

    private List<Path> incomplete() {
        return sources.stream()
                .filter(source -> source.store().contents().condition() != Condition.INTACT)
                .map(Source::directory)
                .toList();
    }
}
