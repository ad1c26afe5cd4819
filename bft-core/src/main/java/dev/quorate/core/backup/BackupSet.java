package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Readings;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Verified backups of one cluster, merged: the newest state that one of them holds, and all that their tails prove after it. */
public final class BackupSet {
    /** The earlier epoch first. */
    static final Comparator<ClusterConfig> BY_EPOCH = Comparator.comparingLong(
                    (ClusterConfig config) -> config.epoch().number())
            .thenComparingLong(config -> config.epoch().renewals());

    private final ClusterConfig config;
    private final Tail tail;

    /** The file whose state the tail continues. */
    private final VerifiedFile base;

    private final List<VerifiedFile> files;
    private final Machine machine;

    private BackupSet(List<VerifiedFile> files, ClusterConfig config, Tail tail, VerifiedFile base, Machine machine) {
        this.machine = machine;
        this.files = files;
        this.config = config;
        this.tail = tail;
        this.base = base;
    }

    /**
     * Reads and verifies each file.
     *
     * @param given a configuration of the cluster, unless {@code trust} proves every configuration that it accepts
     * @throws InvalidBackupException if a file is refused, or none has a state of the newest epoch
     */
    public static BackupSet read(
            List<Path> paths, Trust trust, Optional<ClusterConfig> given, Consumer<String> progress)
            throws IOException {
        List<VerifiedFile> files = VerifiedFile.readAll(paths, trust, progress);
        VerifiedFile newest = files.stream()
                .max(Comparator.comparing(VerifiedFile::config, BY_EPOCH).thenComparing(VerifiedFile::isConfigProven))
                .orElseThrow(() -> new ConfigException("name at least one backup"));
        Optional<ClusterConfig> trusted =
                trust.configOf(newest.config().epoch()).or(() -> given);
        ClusterConfig config =
                trusted.map(own -> withRecoveriesOf(own, newest.config())).orElse(newest.config());
        if (!newest.isConfigProven()) {
            requireOnlyRenewed(newest, trusted.orElseThrow());
        }
        Tail tail = new Tail(config, trust.usig());
        for (VerifiedFile file : files) {
            if (BY_EPOCH.compare(file.config(), config) == 0) {
                requireSameConfig(file, newest);
                if (!newest.isConfigProven() && file.tail().hasBatches()) {
                    throw unproven(file, trusted.orElseThrow());
                }
                tail.addAll(file.tail());
            }
        }
        // Nobody judges the signers of an earlier file, so only a proven beginning of the epoch can vouch for its
        // state.
        List<VerifiedFile> usable = files.stream()
                .filter(file -> BY_EPOCH.compare(file.config(), config) == 0 || isBeginProven(newest, trusted))
                .toList();
        return new BackupSet(usable, config, tail, base(usable, tail, config), Machine.LOCAL);
    }

    /** If the reader's copy of a configuration does not say where its epoch began, that is only the file's claim. */
    private static boolean isBeginProven(VerifiedFile file, Optional<ClusterConfig> trusted) {
        Epoch claimed = file.config().epoch();
        return file.isConfigProven()
                && trusted.map(ClusterConfig::epoch)
                        .filter(own -> own.code() == claimed.code() && !own.hasBegun())
                        .isEmpty();
    }

    /** Nothing proves where a file's record of recoveries starts, and a store would take a wrong start for an edit. */
    private static ClusterConfig withRecoveriesOf(ClusterConfig trusted, ClusterConfig claimed) {
        return trusted.fingerprint().equals(claimed.fingerprint())
                ? claimed.toBuilder().recoveries(trusted.recoveries()).build()
                : claimed;
    }

    /** These files, to be executed on another machine. */
    public BackupSet on(Machine other) {
        return new BackupSet(files, config, tail, base, other);
    }

    /** Otherwise the order of the files would decide whose data counts. */
    private static void requireSameConfig(VerifiedFile file, VerifiedFile newest) throws InvalidBackupException {
        if (!file.config().fingerprint().equals(newest.config().fingerprint())) {
            throw new InvalidBackupException(file.path() + " and " + newest.path()
                    + " have different configurations of " + file.config().epoch()
                    + ", so one was altered. Verify each with cluster.yaml or the fingerprint of that epoch");
        }
    }

    /** A renewal changes nothing that the new cluster takes over, so a later or earlier one proves the rest. */
    private static void requireOnlyRenewed(VerifiedFile file, ClusterConfig trusted) throws InvalidBackupException {
        ClusterConfig claimed = file.config();
        boolean isSame = claimed.epoch().number() == trusted.epoch().number()
                && claimed.protocol() == trusted.protocol()
                && claimed.versions().equals(trusted.versions())
                && claimed.limits().equals(trusted.limits())
                && claimed.fastReads() == trusted.fastReads()
                && Set.copyOf(claimed.clients()).equals(Set.copyOf(trusted.clients()));
        if (!isSame) {
            throw unproven(file, trusted);
        }
    }

    private static InvalidBackupException unproven(VerifiedFile file, ClusterConfig trusted) {
        Epoch epoch = file.config().epoch();
        return new InvalidBackupException(file.path() + " is from " + epoch + ", and cluster.yaml of " + trusted.epoch()
                + " proves only its state, not its clients, limits and versions: use cluster.yaml or the fingerprint of "
                + epoch);
    }

    private static VerifiedFile base(List<VerifiedFile> files, Tail tail, ClusterConfig config)
            throws InvalidBackupException {
        for (StableCertificate certificate : tail.certificates()
                .tailMap(config.epoch().begin(), true)
                .descendingMap()
                .values()) {
            for (VerifiedFile file : files) {
                if (file.holds(certificate)) {
                    return file;
                }
            }
        }
        throw new InvalidBackupException("no backup holds a state of " + config.epoch() + ", which began at position "
                + config.epoch().begin().value()
                + ". Add the backups of the other stores, or take them again together with these files");
    }

    /** That of the newest epoch. */
    public ClusterConfig config() {
        return config;
    }

    /** The heads of the files of the newest epoch. An earlier file can only supply the state with which that epoch began. */
    public List<BackupHead> newestHeads() {
        return files.stream()
                .filter(file -> BY_EPOCH.compare(file.config(), config) == 0)
                .map(VerifiedFile::head)
                .toList();
    }

    /** The service's files in one of the backups. No replica has signed them, so only a fingerprint proves them. */
    public SortedMap<String, Bytes> serviceFiles() {
        return base.head().serviceFiles();
    }

    /** Throws if a backup has a service file that {@code folder} lacks. The service would otherwise run with its defaults. */
    public void requireServiceFilesIn(Path folder) throws IOException {
        for (VerifiedFile file : files) {
            List<String> missing = file.head().serviceFiles().keySet().stream()
                    .filter(name -> Files.notExists(folder.resolve(name)))
                    .toList();
            if (!missing.isEmpty()) {
                throw new InvalidBackupException(
                        file.path() + " has the settings " + missing
                                + ", which nobody has signed, and " + folder + " lacks them. Put your own copies there,"
                                + " or restore with the fingerprint that you recorded. If the cluster had no such file, distrust the backup");
            }
        }
    }

    /** These files, continued from the newest state from which their tails reach {@code last}. Unchanged if there is none. */
    public BackupSet reaching(SequenceNumber last) {
        return tail.certificates().headMap(last, true).descendingMap().values().stream()
                .filter(certificate -> !config.epoch().begin().isAfter(certificate.sequenceNumber()))
                .filter(certificate -> !last.isAfter(tail.end(certificate.sequenceNumber())))
                .flatMap(certificate -> files.stream().filter(file -> file.holds(certificate)))
                .findFirst()
                .map(earlier -> new BackupSet(files, config, tail, earlier, machine))
                .orElse(this);
    }

    /** The position of the state. */
    public SequenceNumber checkpoint() {
        return base.head().checkpoint();
    }

    /** The last position for which there is a batch. Those after the end of the epoch are never executed. */
    public SequenceNumber position() {
        return tail.end(checkpoint());
    }

    /** The newest checkpoint that is known to be stable. If it is after {@link #position}, acknowledged batches are missing. */
    public SequenceNumber stable() {
        return tail.certificates().lastKey();
    }

    /**
     * The first position up to {@code last} whose batch has a time that replicas with this clock would refuse. Batches up to a stable
     * checkpoint are judged by its state instead: an invented one there must not look like a reason to give up the true ones.
     */
    public Optional<SequenceNumber> firstInFuture(SequenceNumber last, long nowMillis) {
        Readings clock = new Readings(config.limits());
        clock.onClock(nowMillis);
        return Stream.iterate(tail.certificates().floorKey(last).next(), at -> !at.isAfter(last), SequenceNumber::next)
                .filter(at -> clock.isInFuture(tail.batch(at).orElseThrow().values()))
                .findFirst();
    }

    /** The last position to execute: the given one, or else the last one of the tail. */
    public SequenceNumber last(Optional<SequenceNumber> upTo) throws InvalidBackupException {
        SequenceNumber last = upTo.orElse(position());
        long end = position().value();
        // Votes also show a gap if the certificate was lost.
        long reached = Math.max(
                stable().value(), tail.lastVoted().value() - config.limits().get(Limit.WINDOW));
        if (checkpoint().isAfter(last)) {
            throw new ConfigException(
                    "these backups hold the state at position " + checkpoint().value()
                            + ", and a state cannot be rolled back to position " + last.value()
                            + ". Use an older backup. A stopped replica may still have an earlier state: try 'backup --stores --up-to "
                            + last.value() + "' on each store");
        } else if (last.value() > end) {
            throw new ConfigException("these backups can be restored up to a position from "
                    + checkpoint().value() + " to " + end + ", not " + last.value());
        } else if (upTo.isEmpty() && reached > end) {
            throw new InvalidBackupException(
                    "the backups end at position " + end + ", but prove that the cluster reached "
                            + reached + ". Add the backups of the other stores, or take them again together with "
                            + "these files. To discard the rest, restore up to " + end);
        }
        Optional<SequenceNumber> future = firstInFuture(last, machine.wallClockMillis());
        if (future.isPresent()) {
            throw new InvalidBackupException(
                    "the batch at position " + future.get().value() + " has a time in the future."
                            + " Check this machine's clock. If it is right, a faulty primary proposed that batch: restore up to "
                            + (future.get().value() - 1));
        }
        return last;
    }

    /** The files that record one of these digests of results. Nobody signs such a record, so only a file's sender answers for it. */
    List<Path> recording(SequenceNumber at, Set<Digest> results) {
        return files.stream()
                .filter(file -> BY_EPOCH.compare(file.config(), config) == 0
                        && file.tail().records(at, results))
                .map(VerifiedFile::path)
                .toList();
    }

    Machine machine() {
        return machine;
    }

    Tail tail() {
        return tail;
    }

    VerifiedFile base() {
        return base;
    }

    /** Whether the files prove the end of their epoch, so that no decision can end it any more. */
    public boolean hasEpochEnded() {
        return tail().certificates().values().stream()
                .flatMap(certificate -> certificate.checkpoints().stream())
                .anyMatch(vote -> vote.message().next().isPresent()
                        && vote.message()
                                .sequenceNumber()
                                .isAfter(config().epoch().begin()));
    }
}
