package dev.quorate.core.receipt;

import dev.quorate.core.Backup;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateProof;
import dev.quorate.core.backup.BackupHead;
import dev.quorate.core.backup.Trust;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.Evidence;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.ProofChecker;
import dev.quorate.core.proof.ProofContent;
import dev.quorate.core.proof.ReceiptChecker;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.proof.Signers;
import dev.quorate.core.receipt.KnownEpochs.Kind;
import dev.quorate.core.runtime.EpochFile;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The replicas' keys in each epoch, derived from a trusted configuration. A history lets you verify receipts after any number of
 * key rotations. Immutable.
 *
 * <p>Every check refuses evidence from after its epoch's end, and evidence that a known decision has withdrawn. Evidence is
 * <em>doubtful</em> if its signatures would not suffice both in the trusted configuration and in the newest known epoch, or if an
 * unknown recovery may have undone it. Checks refuse doubtful evidence too,
 * unless you use {@link #reportingTo}. They are conclusive only if the trusted configuration is current.
 *
 * <pre>{@code
 * ClusterHistory history = ClusterHistory.of(ClusterConfig.load(currentClusterYaml));
 * ExecutedCall call = Receipt.read(file).check(history);
 * }</pre>
 */
public final class ClusterHistory {
    private final KnownEpochs known;
    private final NavigableMap<Long, Signers> epochs;
    private final boolean refusesOtherEpochs;
    private final boolean isStrict;
    private final Optional<Consumer<String>> doubts;

    private ClusterHistory(
            KnownEpochs known, boolean refusesOtherEpochs, boolean isStrict, Optional<Consumer<String>> doubts) {
        this.known = known;
        this.epochs = known.signers();
        this.refusesOtherEpochs = refusesOtherEpochs;
        this.isStrict = isStrict;
        this.doubts = doubts;
    }

    /**
     * Creates a history that trusts one configuration. Receipts of other epochs are checked as by
     * {@link Receipt#check(ClusterConfig)}.
     */
    public static ClusterHistory of(ClusterConfig trusted) {
        return new ClusterHistory(KnownEpochs.of(trusted), false, false, Optional.empty());
    }

    /**
     * Creates a history that trusts the configuration in your own cluster directory, and the
     * {@linkplain ClusterFolder#configurationsDirectory earlier ones} there. The decisions in its history apply.
     *
     * @throws ConfigException if a configuration or a decision is damaged
     */
    public static ClusterHistory of(ClusterFolder trusted) throws IOException {
        List<ClusterConfig> configs = EpochFile.allConfigurations(trusted);
        KnownEpochs all = KnownEpochs.of(configs.getLast());
        configs.forEach(all::add);
        if (Files.exists(trusted.historyDirectory())) {
            all.addEndsIn(trusted.historyDirectory());
        }
        return new ClusterHistory(all, false, false, Optional.empty());
    }

    /**
     * Verifies the handovers in a copy of a {@linkplain ClusterFolder#historyDirectory history}, and adds their epochs and
     * its decisions. Trust only extends forwards, so handovers before your first epoch are ignored. The result rejects
     * receipts from an epoch that it skips.
     *
     * @throws InvalidProofException if a handover is damaged or forged; the message names its file
     * @throws ConfigException if a decision is damaged
     */
    public ClusterHistory following(Path directory) throws IOException, InvalidProofException {
        KnownEpochs all = known.copy();
        all.addEndsIn(directory);
        for (Map.Entry<Long, Path> file :
                EpochFile.HANDOVER.list(directory).tailMap(epochs.firstKey()).entrySet()) {
            long epoch = file.getKey();
            if (!hasEpoch(epoch)) {
                KeyChange.Proven change = all.verify(file.getValue(), epoch);
                all.signers().put(epoch, change.signers());
                all.begins().put(epoch, change.end());
            }
        }
        return new ClusterHistory(all, true, isStrict, doubts);
    }

    /** Adds the decision in a file. Throws {@link ConfigException} if that is not a decision of this cluster. */
    public ClusterHistory withDecision(Path file) throws IOException {
        KnownEpochs all = known.copy();
        all.withdrawals()
                .add(Withdrawal.read(file, known.trusted(), true)
                        .orElseThrow(() -> new ConfigException(file + " is not a decision of this cluster")));
        return new ClusterHistory(all, refusesOtherEpochs, isStrict, doubts);
    }

    /** Returns a copy that ignores decisions, for a caller that applies them to the parts of a result with {@link #withdrawing}. */
    public ClusterHistory withoutDecisions() {
        KnownEpochs all = known.copy();
        all.withdrawals().clear();
        return new ClusterHistory(all, refusesOtherEpochs, isStrict, doubts);
    }

    /** Returns a copy whose checks refuse doubtful evidence even if they {@linkplain #reportingTo report} it. */
    public ClusterHistory strict() {
        return new ClusterHistory(known, refusesOtherEpochs, true, doubts);
    }

    /**
     * Returns a copy whose checks accept doubtful evidence, unless it is also {@link #strict}. They pass each doubt to the listener, as
     * a message with a remedy, on the checking thread.
     */
    public ClusterHistory reportingTo(Consumer<String> listener) {
        return new ClusterHistory(known, refusesOtherEpochs, isStrict, Optional.of(listener));
    }

    /** Returns whether the keys of this epoch are known. If so, no other keys can sign for it. */
    public boolean hasEpoch(long number) {
        return epochs.containsKey(number);
    }

    /** Returns the number of the newest known epoch. The cluster may have been reconfigured since. */
    public long lastEpoch() {
        return epochs.lastKey();
    }

    /** Returns a digest of the newest known epoch's protocol and keys. Compare it with another party's to detect a forged history. */
    public Digest lastKeys() {
        Signers last = epochs.lastEntry().getValue();
        StringBuilder text = new StringBuilder(last.protocol().configName());
        last.replicas()
                .forEach(replica -> text.append(
                        " " + replica.number() + " " + replica.key().encoded().toHex()));
        return Digest.sha256(text.toString().getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the epochs that a recovery has ended, according to the trusted configuration and the known decisions. */
    public SortedSet<Long> recoveredEpochs() {
        SortedSet<Long> recovered =
                new TreeSet<>(known.trusted().recoveries().checkpoints().keySet());
        known.withdrawals().forEach(each -> recovered.add(each.decision().epoch()));
        return recovered;
    }

    /** Returns the file of a known decision that has withdrawn a call, or empty if there is none. */
    public Optional<Path> withdrawing(long signedInEpoch, ClientId client, SequenceNumber position) {
        return known.withdrawing(each -> each.coversCall(signedInEpoch, client, position));
    }

    /**
     * Returns the signers of a verified call whose keys were later rotated or removed. Each replica number maps to the first
     * known epoch without that key.
     */
    public SortedMap<Integer, Long> replacedKeys(ExecutedCall call) {
        Map.Entry<Long, Signers> used = nearest(call.epoch());
        SortedMap<Integer, Long> replaced = new TreeMap<>();
        epochs.tailMap(used.getKey(), false)
                .forEach((epoch, later) -> call.signers().stream()
                        .filter(signer ->
                                !later.numbered(signer).equals(used.getValue().numbered(signer)))
                        .forEach(signer -> replaced.putIfAbsent(signer, epoch)));
        return replaced;
    }

    /**
     * Verifies the receipt of a read that vouches for the whole state up to its position, such as a proof or a page of the journal.
     *
     * @throws InvalidProofException as {@link Receipt#check(ClusterHistory)} does, and if a decision has withdrawn an earlier call
     */
    public ExecutedCall checkState(Receipt receipt) throws InvalidProofException {
        return receipt.check(this, Kind.READ);
    }

    /** Verifies a proof {@linkplain StateProof#check against the trusted configuration}, and applies the rule for old signatures. */
    public ProvenEntries check(StateProof proof) throws InvalidProofException {
        ProofChecker.Checked checked = ProofChecker.check(ProofContent.decode(proof.encode()), known.trusted());
        ProvenEntries entries = checked.entries();
        judgeState(Kind.PROOF, entries.epoch(), entries.position(), checked.keys());
        return entries;
    }

    /** Returns what the reader of a backup believes. For internal use only: call {@code Backup.verify}. */
    public Trust backupTrust() {
        return head -> {
            boolean isProven = Trust.in(known.trusted(), known.configs()).provesConfig(head);
            judge(head, head.checkpoint());
            return isProven;
        };
    }

    /** Doubts the proven batches after a verified backup's checkpoint if they may be forged or undone. For internal use only. */
    public void judgeTail(Backup backup) throws InvalidBackupException {
        try {
            if (backup.isConfigProven() && backup.position().isAfter(backup.checkpoint())) {
                report(known.doubts(Kind.BACKUP, backup.config().epoch().number(), backup.position(), List.of()));
                report(known.doubtsOfTail(backup.config()));
            }
        } catch (InvalidProofException e) {
            throw new InvalidBackupException(e.getMessage());
        }
    }

    /** Applies the rule for old signatures to the state that a verified backup gives at a position. For internal use only. */
    public void judge(BackupHead head, SequenceNumber position) throws InvalidBackupException {
        // The first state of a rejoin epoch is signed in a handover, which a kept configuration may have verified.
        Epoch epoch = head.config().epoch();
        ClusterConfig start = Trust.in(known.trusted(), known.configs())
                .configOf(epoch)
                .filter(kept -> epoch.renewals() > 0)
                .orElse(known.trusted());
        List<PublicKey> keys = Evidence.OF_BACKUP.signers(start, head.handovers(), head.config(), head.certificate());
        try {
            judgeState(Kind.BACKUP, epoch.number(), position, keys);
            report(position.isAfter(head.checkpoint()) ? known.doubtsOfTail(head.config()) : List.of());
        } catch (InvalidProofException e) {
            throw new InvalidBackupException(e.getMessage());
        }
    }

    /** Returns the parts of the receipt that were needed. */
    ReceiptContent check(ReceiptContent receipt, Kind kind) throws InvalidProofException {
        long epoch = receipt.epoch();
        if (refusesOtherEpochs
                && !hasEpoch(epoch)
                && epoch > epochs.firstKey()
                && epoch < epochs.lastKey()
                && receipt.clusterId().equals(known.trusted().clusterId())) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_EPOCH,
                    "the receipt names epoch " + epoch
                            + ", which the history lacks: get a complete and current history");
        }
        Map.Entry<Long, Signers> keys = nearest(epoch);
        ReceiptChecker.Checked checked = ReceiptChecker.check(receipt, known.trusted(), keys.getKey(), keys.getValue());
        Statement statement = Statement.decode(receipt.statement());
        SequenceNumber position = statement.origin().position();
        if (kind == Kind.READ) {
            judgeState(kind, epoch, position, checked.keys());
        } else {
            known.requireStanding(kind, epoch, position, withdrawing(epoch, statement.client(), position));
            report(known.doubts(kind, epoch, position, checked.keys()));
        }
        return checked.needed();
    }

    private void judgeState(Kind kind, long epoch, SequenceNumber position, List<PublicKey> keys)
            throws InvalidProofException {
        known.requireStanding(kind, epoch, position, known.withdrawing(each -> each.coversState(epoch, position)));
        report(known.doubts(kind, epoch, position, keys));
    }

    private void report(List<String> found) throws InvalidProofException {
        doubts.ifPresent(found::forEach);
        if (!found.isEmpty() && (isStrict || doubts.isEmpty())) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_EPOCH,
                    found.get(0) + (isStrict ? "" : ". To accept it anyway, use ClusterHistory.reportingTo"));
        }
    }

    /** Prefers a later epoch, because the keys of an earlier one may have been replaced. */
    private Map.Entry<Long, Signers> nearest(long epoch) {
        return Objects.requireNonNullElse(epochs.ceilingEntry(epoch), epochs.lastEntry());
    }
}
