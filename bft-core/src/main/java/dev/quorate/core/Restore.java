package dev.quorate.core;

import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.backup.BackupSet;
import dev.quorate.core.backup.Machine;
import dev.quorate.core.backup.Seeding;
import dev.quorate.core.backup.Trust;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.FolderAttempt;
import dev.quorate.crypto.PublicKey;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Founds a new cluster from the backups of an old one:
 *
 * <pre>{@code
 * Restore restore = Restore.of(backups, old, progress);
 * Restore.Outcome outcome = restore.withKeysOf(old, Path.of("restored"), new Ledger());
 * }</pre>
 *
 * <p>The new cluster has another {@code clusterId}, so nothing that was signed for the old one counts in it. It keeps the old one's
 * state, time, versions, limits and clients. Its positions begin far beyond the old ones. Not thread-safe; each option returns this object.
 */
public final class Restore {
    /**
     * A restored cluster.
     *
     * @param position the last position of the old cluster whose data it has
     * @param replicas the numbers of the replicas whose stores are in the folder
     */
    public record Outcome(ClusterConfig config, SequenceNumber position, List<Integer> replicas) {
        public Outcome {
            replicas = List.copyOf(replicas);
        }
    }

    private final SortedMap<String, Bytes> serviceFiles;
    private final Consumer<String> progress;
    private final Map<PublicKey, ClientId> successors = new LinkedHashMap<>();
    private BackupSet backups;
    private Optional<SequenceNumber> upTo = Optional.empty();
    private NumberRanges accepted = NumberRanges.NONE;
    private NumberRanges unrecorded = NumberRanges.NONE;

    private Restore(BackupSet backups, SortedMap<String, Bytes> serviceFiles, Consumer<String> progress) {
        this.backups = backups;
        this.serviceFiles = Collections.unmodifiableSortedMap(serviceFiles);
        this.progress = progress;
    }

    /**
     * Reads, verifies and merges backups.
     *
     * @param old has a {@code cluster.yaml} and the settings of the old cluster, which you trust.
     *     With the USIG {@code hmac}, it needs a USIG, too
     * @param progress gets a line for people after each small step, on the caller's thread
     * @throws InvalidBackupException if a file is cut short, damaged, or not proven by that configuration
     */
    public static Restore of(List<Path> backups, ClusterFolder old, Consumer<String> progress) throws IOException {
        ClusterConfig trusted = old.config();
        Trust trust = Trust.in(trusted).withUsigOf(old.path());
        BackupSet merged = BackupSet.read(backups, trust, Optional.of(trusted), progress);
        merged.requireServiceFilesIn(old.path());
        return new Restore(merged, Fingerprint.settings(old.path()), progress);
    }

    /** Reads, verifies and merges backups of one epoch, which have this {@linkplain Backup#fingerprint fingerprint}. */
    public static Restore of(List<Path> backups, Fingerprint fingerprint, Consumer<String> progress)
            throws IOException {
        BackupSet merged = BackupSet.read(backups, Trust.inFingerprint(fingerprint), Optional.empty(), progress);
        return new Restore(merged, merged.serviceFiles(), progress);
    }

    /**
     * Puts a backup's state into the empty store of a replica of the <em>same</em> cluster, so that it fetches only what has changed
     * since. The replica may be about to be added. If it has run before, it still rejoins.
     *
     * @return the position of the state
     * @throws ConfigException if the store is not empty
     */
    public static SequenceNumber seed(ClusterFolder folder, int replica, Path backup, Consumer<String> progress)
            throws IOException {
        return Seeding.seed(folder, replica, backup, progress, Machine.LOCAL);
    }

    /** The old cluster's configuration in the newest epoch of the backups. */
    public ClusterConfig oldConfig() {
        return backups.config();
    }

    /** The service's settings, by name: those in the old cluster's folder, or those that the fingerprint proves. */
    public SortedMap<String, Bytes> serviceFiles() {
        return serviceFiles;
    }

    /** Leaves out the batches after this position, and accepts that they may have been acknowledged. */
    public Restore upTo(SequenceNumber last) {
        upTo = Optional.of(last);
        backups = backups.reaching(last);
        return this;
    }

    /** The position of the state from which the restore starts. It cannot end before that. */
    public SequenceNumber checkpoint() {
        return backups.checkpoint();
    }

    /**
     * Accepts that the service gives other results at these positions than clients may have been told. Otherwise such a restore
     * throws a {@link ChangedResultsException}, which lists them.
     */
    public Restore acceptChanges(NumberRanges positions) {
        accepted = positions;
        return this;
    }

    /** The client with this key, which is on a card, takes over the id of an old client, and so what the service keeps for that. */
    public Restore replaceClient(ClientId old, PublicKey successor) {
        if (successors.containsValue(old) || successors.putIfAbsent(successor, old) != null) {
            throw new ConfigException(
                    "each old client can be replaced by one card, and each card can replace one client");
        }
        return this;
    }

    /**
     * Founds the cluster with the replicas and administrators of cards. Every party gets the same configuration from the same backups,
     * cards and service. The cards' clients get new ids, unless they {@linkplain #replaceClient replace} old ones.
     *
     * @param folder has the party's {@linkplain NewCard new card}, and the service's settings. Gets {@code cluster.yaml} and the store
     * @param old the party's folder of the old cluster. Its keys of clients and administrators are copied if they still count. If its
     *     configuration is newer than that of the backups, the clients are taken from it
     * @param service in its initial state, and not to be used afterwards
     * @throws ConfigException if the folder holds a cluster already, or the cards do not fit
     */
    public Outcome withCards(Founding cards, Path folder, Optional<ClusterFolder> old, ReplicatedService service)
            throws IOException {
        SequenceNumber last = backups.last(upTo);
        RestoredFolder target = new RestoredFolder(folder, old);
        ClusterConfig founded = cards.versions(oldConfig().versions()).config(folder);
        ClusterConfig known =
                old.isPresent() ? RestoredConfig.newer(oldConfig(), old.get().config()) : oldConfig();
        RestoredConfig.requireFit(founded, oldConfig());
        RestoredConfig.requireFit(founded, known);
        Bytes clusterId = RestoredConfig.clusterId(founded, oldConfig(), last);
        return restore(last, target, List.of(target.replicaOfCard(founded)), clusterId, service, (before, first) -> {
            ClusterConfig newest = RestoredConfig.newer(before, known);
            List<ClientInfo> clients = RestoredConfig.clients(newest, founded, successors);
            return RestoredConfig.of(
                    clusterId, founded, founded.usig(), clients, newest.revokedClients(), before, first);
        });
    }

    /**
     * Founds the cluster with the members of a folder that has all their keys, as {@link ClusterFolder#create} makes it. The keys are
     * copied, and MinBFT gets new USIGs. This is for trying things out.
     *
     * @param folder gets everything that {@code old} has, except for the service's own files
     * @throws ConfigException if the folder holds a cluster already, or {@code old} lacks a replica's key
     */
    public Outcome withKeysOf(ClusterFolder old, Path folder, ReplicatedService service) throws IOException {
        SequenceNumber last = backups.last(upTo);
        RestoredFolder target = new RestoredFolder(folder, Optional.of(old));
        ClusterConfig given = old.config();
        ClusterConfig members = RestoredConfig.newer(oldConfig(), given);
        if (!given.clusterId().equals(oldConfig().clusterId())) {
            throw new ConfigException(old.path() + " holds another cluster than the backup");
        } else if (!target.hasOldKeysOf(members)) {
            throw new ConfigException(old.path() + " lacks the keys that some replicas had in " + members.epoch()
                    + ": restore from cards instead");
        }
        Bytes clusterId = ClusterConfig.newClusterId(new SecureRandom());
        List<Integer> replicas =
                members.replicas().stream().map(ReplicaInfo::number).toList();
        return restore(last, target, replicas, clusterId, service, (before, first) -> {
            ClusterConfig newest = RestoredConfig.newer(before, members);
            return RestoredConfig.of(
                    clusterId,
                    members.withAdministrators(newest.administrators()),
                    target.newUsigs(members),
                    newest.clients(),
                    newest.revokedClients(),
                    before,
                    first);
        });
    }

    /** Makes the new configuration from the old cluster's last one. */
    @FunctionalInterface
    private interface Configurer {
        ClusterConfig of(ClusterConfig before, Epoch first) throws IOException;
    }

    private Outcome restore(
            SequenceNumber last,
            RestoredFolder target,
            List<Integer> replicas,
            Bytes clusterId,
            ReplicatedService service,
            Configurer configurer)
            throws IOException {
        ClusterFolder folder = target.folder();
        try (FolderAttempt attempt = new FolderAttempt(folder.path())) {
            Outcome outcome = Seeding.restore(
                    backups,
                    last,
                    service,
                    folder,
                    clusterId,
                    replicas,
                    (before, reached, changes, uncompared, first) -> {
                        unrecorded = uncompared;
                        requireAccepted(changes);
                        attempt.claimContents(replicas.stream().map(folder::storeDirectory));
                        attempt.claim(replicas.stream().map(folder::usigDirectory));
                        return new Outcome(configurer.of(before, first), reached, replicas);
                    },
                    progress);
            target.complete(outcome.config(), replicas, attempt);
            return outcome;
        }
    }

    /**
     * Once the tail has been executed: the positions whose results no backup records, so that a change there goes unnoticed. A loss of power
     * can cost a store its last records of results.
     */
    public NumberRanges unrecorded() {
        return unrecorded;
    }

    private void requireAccepted(ChangedResults changes) throws ChangedResultsException {
        ChangedResults unexpected = upTo.map(last -> new ChangedResults(
                        changes.calls().headMap(last, true), changes.sources().headMap(last, true)))
                .orElse(changes);
        if (!accepted.containsAll(unexpected.positions())) {
            throw new ChangedResultsException(unexpected);
        }
    }
}
