package dev.quorate.core.backup;

import dev.quorate.core.Backup;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.runtime.StoredReplica;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.StoppedStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
     */
    public record Outcome(Backup backup, SequenceNumber stable, int intact, List<Path> incomplete) {}

    private record Source(Path directory, StoppedStore store, StoredReplica replica) {}

    private final List<Source> sources;
    private final Consumer<String> progress;

    /** Why a map could not be read; empty as long as all could. */
    private String mapTrouble = "";

    private StoreBackup(List<Source> sources, Consumer<String> progress) {
        this.sources = sources;
        this.progress = progress;
    }

    /**
     * Reads the stores of these replicas, and writes the file. Changes nothing in the folder.
     *
     * @param others backups of other stores. Their certificates may prove a newer state than these stores can by themselves
     * @throws StoreException if a store is in use, or belongs to another replica
     */
    public static Outcome write(
            ClusterFolder folder,
            Collection<Integer> replicas,
            List<Path> others,
            SortedMap<String, Bytes> serviceFiles,
            Path target,
            Consumer<String> progress)
            throws IOException {
        ClusterConfig given = folder.config();
        Trust trust = Trust.in(given).withUsigOf(folder.path());
        try (Closeables open = new Closeables()) {
            BackupFile file = open.add(new BackupFile(target));
            List<Source> sources = new ArrayList<>();
            for (int number : new TreeSet<>(replicas)) {
                progress.accept("reading " + folder.storeDirectory(number));
                sources.add(source(folder.storeDirectory(number), given, number, open));
            }
            List<VerifiedFile> files = new ArrayList<>();
            for (Path other : others) {
                files.add(VerifiedFile.read(other, trust, progress));
            }
            return new StoreBackup(sources, progress).write(file, files, serviceFiles, trust.usig());
        }
    }

    private static Source source(Path directory, ClusterConfig given, int number, Closeables open) throws IOException {
        ReplicaId id = ClusterFolder.replica(given, number).id();
        StoppedStore store = open.add(StoppedStore.open(new DirectoryDisk(directory)));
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

    private Outcome write(BackupFile file, List<VerifiedFile> others, SortedMap<String, Bytes> serviceFiles, Path usig)
            throws IOException {
        BackupHead epoch = newestEpoch(others);
        ClusterConfig config = epoch.config();
        Tail tail = readLogs(config, usig);
        others.stream()
                .filter(other -> other.config().fingerprint().equals(config.fingerprint()))
                .forEach(other -> tail.addAll(other.tail()));

        StableCertificate certificate = StableCertificate.INITIAL;
        Optional<StateImage> image = Optional.empty();
        for (StableCertificate newest : tail.certificates().descendingMap().values()) {
            image = state(newest);
            if (image.isPresent()) {
                certificate = newest;
                break;
            }
        }
        SequenceNumber at = certificate.sequenceNumber();
        BackupWriter writer = file.begin(new BackupHead(config, epoch.handovers(), certificate, serviceFiles));
        if (image.isPresent()) {
            writeState(writer, image.get());
        }
        for (Bytes frame : tail.framesAfter(at)) {
            writer.frame(frame);
        }
        writer.finish(tail.end(at));
        progress.accept("verifying the file");
        Backup backup = file.publish(Trust.inFingerprint(config.fingerprint()).withUsig(usig));
        return new Outcome(
                backup,
                tail.certificates().lastKey(),
                sources.size() - incomplete().size(),
                incomplete());
    }

    /** A head without a state: the newest configuration that a store or a file proves, with the way there. */
    private BackupHead newestEpoch(List<VerifiedFile> others) {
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

    private Optional<StateImage> state(StableCertificate certificate) {
        return sources.stream()
                .filter(source -> !certificate.equals(StableCertificate.INITIAL))
                .flatMap(source -> source.replica().state(certificate.sequenceNumber(), certificate.root()).stream())
                .findFirst();
    }

    private void writeState(BackupWriter writer, StateImage image) throws IOException {
        Optional<CopiedNodes> counted = image.map().map(map -> new CopiedNodes(map, "copying the map", progress));
        Map<Source, Optional<MapStore>> maps = new HashMap<>();
        writer.state(image, id -> {
            for (Source source : sources) {
                Optional<Bytes> node = maps.computeIfAbsent(source, this::map).flatMap(map -> map.find(id));
                if (node.isPresent()) {
                    return counted.orElseThrow().add(node.get());
                }
            }
            throw new StoreException(
                    StoreException.Reason.DAMAGED,
                    "the map's " + id + " is damaged or missing in every store that was read" + mapTrouble
                            + ". Read another replica's store together with these");
        });
    }

    /** The engine is closed with its store. */
    private Optional<MapStore> map(Source source) {
        try {
            return Optional.of(MapStore.open(source.store().engine(), new MapStore.Memory(0, 0)));
        } catch (StoreException e) {
            mapTrouble = " (" + e.getMessage() + ")";
            return Optional.empty();
        }
    }

    private List<Path> incomplete() {
        return sources.stream()
                .filter(source -> source.store().contents().condition() != Condition.INTACT)
                .map(Source::directory)
                .toList();
    }
}
