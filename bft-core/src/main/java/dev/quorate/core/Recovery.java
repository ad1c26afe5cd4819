package dev.quorate.core;

import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.backup.BackupSet;
import dev.quorate.core.backup.Machine;
import dev.quorate.core.backup.Reexecution;
import dev.quorate.core.backup.Trust;
import dev.quorate.core.restore.BackupDoubts;
import dev.quorate.core.runtime.DecisionCell;
import dev.quorate.core.runtime.EpochFile;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.UserFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Recovers a cluster whose replicas halt, hang or diverge without a quorum. Each party stops its replica, and reads its store
 * into a backup. From the same backups, terms and service, all parties get the same {@link Decision}:
 *
 * <pre>{@code
 * try (Recovery recovery = Recovery.of(folder, backups, new Ledger(), step -> {})) {
 *     Decision decision = recovery.propose(terms);
 *     recovery.changes().lines().forEach(System.out::println);
 *     recovery.carryOut(decision.with(decision.signed().signedBy(folder.config(), administrators)));
 * }
 * }</pre>
 *
 * <p>The cluster resumes in its next epoch once a quorum of replicas has applied the decision and restarted. It keeps its id, its
 * keys and its sessions, so clients notice only a pause. Not thread-safe, except for {@link #runningCall}.
 */
public final class Recovery implements Closeable {

    private final ClusterFolder folder;
    private final ClusterConfig inForce;
    private final BackupSet backups;
    private final List<Integer> replicas;
    private final Reexecution log;
    private final BackupDoubts doubts = new BackupDoubts();

    /** Null until the log has been executed. */
    private Decision reached;

    /** Whether {@link #reached} has the addresses and the version that this party would have proposed. */
    private boolean isAsProposedHere;

    private Recovery(
            ClusterFolder folder, ClusterConfig inForce, BackupSet backups, List<Integer> replicas, Reexecution log) {

        this.folder = folder;
        this.inForce = inForce;
        this.backups = backups;
        this.replicas = replicas;
        this.log = log;
    }

    /**
     * Reads and verifies the backups. The directory needs space for a copy of the state until this is closed.
     *
     * @param folder the cluster directory with the current {@code cluster.yaml}. Its replicas must be stopped
     * @param service the service in its initial state; do not use it afterwards
     * @param progress receives a progress message after each small step, on the caller's thread
     * @throws InvalidBackupException if a file is truncated, damaged, or not proven by that configuration, or if it has settings
     *     that the directory lacks
     * @throws ConfigException if the USIGs are volatile
     */
    public static Recovery of(
            ClusterFolder folder, List<Path> backups, ReplicatedService service, Consumer<String> progress)
            throws IOException {
        return of(folder, backups, service, progress, Machine.LOCAL);
    }

    /** Creates a recovery on the given machine, for the simulator. For internal use only. */
    public static Recovery of(
            ClusterFolder folder,
            List<Path> backups,
            ReplicatedService service,
            Consumer<String> progress,
            Machine machine)
            throws IOException {
        ClusterConfig inForce = folder.config();
        if (inForce.usig()
                .filter(usigs -> "volatile".equals(usigs.settings().get("counter")))
                .isPresent()) {
            throw new ConfigException(
                    "the cluster's USIGs are volatile, so its replicas cannot resume after they have all stopped. Restore it from the same backups instead: see docs/operate/restoring.md");
        }
        BackupSet merged = BackupSet.read(
                        backups, Trust.in(inForce).withUsigOf(folder.path()), Optional.of(inForce), progress)
                .on(machine);
        if (!merged.config().fingerprint().equals(inForce.fingerprint())) {
            throw new ConfigException("the backups are from " + merged.config().epoch() + ", and " + folder.configFile()
                    + " is from " + inForce.epoch() + ": use the current cluster.yaml, and new backups of the stores");
        }
        merged.requireServiceFilesIn(folder.path());
        List<Integer> replicas = new ArrayList<>();
        for (int number : folder.numbersOfKeys(Card.Role.REPLICA)) {
            if (inForce.replicaNumbered(number).isPresent() && PrivateFiles.exists(folder.storeDirectory(number))) {
                replicas.add(number);
            }
        }
        return new Recovery(folder, inForce, merged, replicas, new Reexecution(folder, merged, service, progress));
    }

    /**
     * Accepts backups of an epoch that has already ended according to the directory's history, and passes each such doubt to the
     * listener. Otherwise {@link #propose} and {@link #check} throw an {@link InvalidBackupException}, except for the decision that
     * the directory has carried out, or one that has all its signatures.
     *
     * @since 2.0
     */
    public Recovery acceptDoubts(Consumer<String> listener) {
        doubts.accept(listener);
        return this;
    }

    /**
     * Executes the log, and returns the unsigned decision. Changes no store. Call either this or {@link #check}, once.
     *
     * @throws ConfigException if a store in the directory holds more than the backups, or if a refusal matches no call
     */
    public Decision propose(Decision.Terms terms) throws IOException {
        terms.refusals().forEach(this::requireAfterCheckpoint);
        Decision decision = execute(terms, Optional.empty());
        requireHits(terms);
        return decision;
    }

    private void requireAfterCheckpoint(Decision.Refusal refusal) {
        if (refusal.to() <= checkpoint().value()) {
            throw new ConfigException("the calls " + refusal + " cannot be refused: the stable checkpoint at position "
                    + checkpoint().value()
                    + " includes them. Undo them by another call, or restore the cluster from an older backup");
        }
    }

    private void requireHits(Decision.Terms terms) {
        List<NamedCall> refused = refused();
        for (Decision.Refusal refusal : terms.refusals()) {
            if (refused.stream().noneMatch(call -> refusal.covers(call.client(), call.position()))) {
                throw new ConfigException(
                        "the refusal " + refusal + " matches no call between the stable checkpoint at position "
                                + checkpoint().value() + " and the log's end at position "
                                + backups.position().value()
                                + ". Name the client and then the position, as 'status' shows them");
            }
        }
    }

    /**
     * Returns whether {@link #propose} would have produced the {@linkplain #check checked} decision from these terms, apart from
     * comments. If not, the decision does something that this party has not chosen, such as moving a replica. Call {@link #check}
     * first.
     *
     * @throws ConfigException if one of these refusals matches no call
     */
    public boolean followsFrom(Decision.Terms terms) {
        requireHits(terms);
        return isAsProposedHere
                && reached.terms()
                        .equals(new Decision.Terms(
                                terms.refusals(),
                                terms.revoked(),
                                Optional.of(terms.upTo().orElse(backups.position()))));
    }

    /**
     * Executes the log according to another party's decision. Changes no store.
     *
     * @throws ConfigException if that produces a different state or different results, or if a store in the directory holds more
     *     than the backups
     */
    public void check(Decision given) throws IOException {
        given.next(inForce);
        given.signed().requireGenuine(inForce);
        if (!execute(given.terms(), Optional.of(given)).fingerprint().equals(given.fingerprint())) {
            throw new ConfigException("executing the log here does not give the "
                    + (reached.state().equals(given.state()) ? "changed results" : "state")
                    + " that the decision names. Use the same backups, settings, code and release of Quorate as the party that made it. If you do, "
                    + (given.signed().signatures().isEmpty() ? "the unsigned file was altered on its way, or " : "")
                    + "the service is still not deterministic");
        }
    }

    private Decision execute(Decision.Terms terms, Optional<Decision> given) throws IOException {
        if (reached != null) {
            throw new IllegalStateException("a recovery executes the log once");
        }
        for (int replica : replicas) {
            log.requireCovered(replica);
        }
        SequenceNumber last = backups.last(terms.upTo());
        if (backups.stable().isAfter(last)) {
            // Stores discard their results up to there, so nobody could list those that change.
            throw new ConfigException("a recovery cannot discard the stable checkpoint at position "
                    + backups.stable().value()
                    + ". Add the backup of a store that has its state, or restore the cluster");
        }
        boolean needsVersion2 =
                backups.position().isAfter(last) || inForce.versions().has(Versions.Feature.LASTING_OUTCOMES);
        boolean endsEveryCall = given.map(Decision::endsEveryCall).orElse(needsVersion2);
        ClusterConfig next = recorded(next(log.run(last, endsEveryCall, terms::refuses), terms.revoked()), given);
        // The parties' files may differ in addresses, and their releases in comments.
        Bytes configuration = given.filter(
                        decision -> decision.next(inForce).fingerprint().equals(next.fingerprint()))
                .map(Decision::configuration)
                .orElseGet(() -> SignedChange.of(inForce, next, List.of()).configuration());
        DecisionCell end = log.endWith(next.epoch(), configuration);
        reached = Decision.of(
                inForce.epoch(),
                new Decision.Terms(terms.refusals(), terms.revoked(), Optional.of(last)),
                changes().positions(),
                end.end(),
                end.root(),
                configuration,
                endsEveryCall);
        isAsProposedHere =
                endsEveryCall == needsVersion2 && reached.next(inForce).toYaml().equals(next.toYaml());
        boolean isSigned = given.filter(
                        decision -> decision.signed().signatures().size() >= SignedChange.needed(inForce))
                .isPresent();
        Path kept = EpochFile.DECISION.in(folder, inForce.epoch().number() + 1);
        if (!isSigned && !Files.exists(kept)) {
            doubts.judge(backups, last, folder);
        } else if (!isSigned && !holds(kept, reached)) {
            doubts.report(
                    "this directory has carried out another decision for the epoch of these backups: use " + kept);
        }
        return reached;
    }

    /** A command that was interrupted is repeated, and then finds its own decision in the history. */
    private static boolean holds(Path file, Decision decision) throws IOException {
        try {
            return Decision.in(SignedChange.decode(Bytes.wrap(UserFiles.read(file, UserFiles.HEAP_SHARE_BYTES))))
                    .filter(earlier -> earlier.fingerprint().equals(decision.fingerprint()))
                    .isPresent();
        } catch (IllegalArgumentException | ConfigException damaged) {
            return false;
        }
    }

    /**
     * A reconfiguration that the log has ordered takes effect with the decision. A rejoin epoch does not: its replica rejoins
     * again.
     */
    private ClusterConfig next(ClusterConfig afterLog, NumberRanges revoked) {
        boolean isChanged = afterLog.epoch().number() > inForce.epoch().number();
        ClusterConfig base =
                isChanged ? afterLog.toBuilder().epoch(inForce.epoch()).build() : inForce;
        NumberRanges known = NumberRanges.NONE.with(Stream.concat(inForce.clients().stream(), base.clients().stream())
                .mapToLong(client -> client.id().value()));
        if (!known.containsAll(revoked)) {
            throw new ConfigException("the cluster does not have all of the clients " + revoked);
        }
        try {
            ClusterChange change = ClusterChange.of(base);
            base.clients().stream()
                    .map(ClientInfo::id)
                    .filter(id -> revoked.contains(id.value()))
                    .forEach(change::removeClient);
            return change.next();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }

    /** Accepts a proposer's earlier checkpoint, which only casts more doubt, because its backups may have lacked the newest. */
    private ClusterConfig recorded(ClusterConfig next, Optional<Decision> given) {
        if (!next.versions().has(Versions.Feature.RECORDED_RECOVERIES)) {
            return next;
        }
        SequenceNumber kept = given.flatMap(Decision::checkpoint)
                .filter(checkpoint()::isAfter)
                .orElse(checkpoint());
        return next.toBuilder()
                .recoveries(ClusterChange.recoveriesAfter(inForce, next.versions())
                        .with(inForce.epoch().number(), kept))
                .build();
    }

    /** Returns the newest stable checkpoint. No call up to this position can be refused. */
    public SequenceNumber checkpoint() {
        return backups.stable();
    }

    /** Returns the calls that the decision refuses or discards, once the log has been executed. */
    public List<NamedCall> refused() {
        return log.refused();
    }

    /** Returns the {@link #refused} calls whose idempotency key already had an outcome. That outcome is preserved. */
    public List<NamedCall> repeated() {
        return log.repeated();
    }

    /** Returns the results that the decision changes, once the log has been executed. */
    public ChangedResults changes() {
        return log.changes();
    }

    /** Returns the positions that {@link #changes} cannot compare, because no backup records their results. */
    public NumberRanges unrecorded() {
        return log.unrecorded();
    }

    /** Returns the call that the service is executing, to help diagnose a hang. May be called from any thread. */
    public Optional<NamedCall> runningCall() {
        return log.runningCall();
    }

    /**
     * Applies the decision to the stores in the directory. Their replicas never again take part in this epoch, and accept no
     * other decision for it. If this is interrupted, call it again.
     *
     * @param decision the decision that was proposed or checked, with the administrators' signatures
     * @return the numbers of these replicas, excluding any whose stores have lost votes
     * @throws ConfigException if a signature is missing or invalid
     */
    public List<Integer> carryOut(Decision decision) throws IOException {
        if (reached == null || !reached.fingerprint().equals(decision.fingerprint())) {
            throw new IllegalStateException("propose or check this decision first");
        }
        try {
            decision.signed().requireSignatures(inForce);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("the decision is not valid: " + e.getMessage(), e);
        }
        List<Integer> bound = new ArrayList<>();
        for (int replica : replicas) {
            if (log.carryOut(replica)) {
                bound.add(replica);
            }
        }
        EpochFile.DECISION.keep(
                folder, inForce.epoch().number() + 1, decision.signed().encode());
        return bound;
    }

    /** Deletes the copy of the state. */
    @Override
    public void close() throws IOException {
        log.close();
    }
}
