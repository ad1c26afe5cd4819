package dev.quorate.core.receipt;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.ReceiptChecker;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.proof.Signers;
import dev.quorate.core.runtime.EpochFile;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replicas' keys in each epoch, derived from a trusted configuration. A history lets you verify receipts after any number of
 * key rotations. Immutable.
 *
 * <pre>{@code
 * ClusterHistory history = ClusterHistory.of(ClusterConfig.load(firstClusterYaml)).following(historyDirectory);
 * ExecutedCall call = Receipt.read(file).check(history);
 * }</pre>
 */
public final class ClusterHistory {
    private final ClusterConfig trusted;
    private final NavigableMap<Long, Signers> epochs;
    private final boolean refusesOtherEpochs;

    private ClusterHistory(ClusterConfig trusted, NavigableMap<Long, Signers> epochs, boolean refusesOtherEpochs) {
        this.trusted = trusted;
        this.epochs = epochs;
        this.refusesOtherEpochs = refusesOtherEpochs;
    }

    /**
     * Creates a history that trusts one configuration. Receipts of other epochs are checked as by
     * {@link Receipt#check(ClusterConfig)}.
     */
    public static ClusterHistory of(ClusterConfig trusted) {
        return new ClusterHistory(trusted, new TreeMap<>(Map.of(trusted.epoch().number(), Signers.of(trusted))), false);
    }

    /**
     * Creates a history that trusts the configuration in your own cluster directory, and the
     * {@linkplain ClusterFolder#configurationsDirectory earlier ones} there.
     */
    public static ClusterHistory of(ClusterFolder trusted) throws IOException {
        ClusterConfig current = trusted.config();
        NavigableMap<Long, Signers> epochs = new TreeMap<>(of(current).epochs);
        if (Files.exists(trusted.configurationsDirectory())) {
            for (Path file : EpochFile.CONFIGURATION
                    .list(trusted.configurationsDirectory())
                    .values()) {
                ClusterConfig earlier = ClusterConfig.load(file);
                if (earlier.clusterId().equals(current.clusterId())) {
                    epochs.putIfAbsent(earlier.epoch().number(), Signers.of(earlier));
                }
            }
        }
        return new ClusterHistory(current, epochs, false);
    }

    /**
     * Verifies the handovers in a copy of a {@linkplain ClusterFolder#historyDirectory history}, and adds their epochs. The copy
     * may come from anybody. Trust only extends forwards, so epochs before your first one are ignored. The result rejects
     * receipts from an epoch that it lacks: otherwise a forger with retired keys could simply withhold the rotation.
     *
     * @throws InvalidProofException if a handover is damaged or forged; the message names its file
     */
    public ClusterHistory following(Path directory) throws IOException, InvalidProofException {
        NavigableMap<Long, Signers> all = new TreeMap<>(epochs);
        for (Map.Entry<Long, Path> file :
                EpochFile.HANDOVER.list(directory).tailMap(epochs.firstKey()).entrySet()) {
            long epoch = file.getKey();
            if (!hasEpoch(epoch)) {
                all.put(epoch, verify(file.getValue(), epoch, all.lowerEntry(epoch)));
            }
        }
        return new ClusterHistory(trusted, all, true);
    }

    private Signers verify(Path file, long epoch, Map.Entry<Long, Signers> before)
            throws IOException, InvalidProofException {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(KeyChange.fromFile(Bytes.wrap(in.readNBytes(KeyChange.MAX_FILE_BYTES + 1))))
                    .filter(change -> change.epoch() == epoch)
                    .flatMap(change -> change.verify(trusted, before.getValue()))
                    .orElseThrow(() -> new InvalidProofException(
                            RejectionReason.BAD_SIGNATURE,
                            "no quorum of epoch " + before.getKey() + " has signed it. "
                                    + (before.getKey() + 1 < epoch
                                            ? "The history lacks epoch " + (before.getKey() + 1)
                                            : "It is forged, or from another cluster")))
                    .signers();
        } catch (InvalidProofException e) {
            throw new InvalidProofException(e.reason(), file.getFileName() + ": " + e.getMessage());
        }
    }

    /** Returns whether the keys of this epoch are known. If so, no other keys can sign for it. */
    public boolean hasEpoch(long number) {
        return epochs.containsKey(number);
    }

    /** Returns the number of the newest known epoch. The cluster may have been reconfigured since. */
    public long lastEpoch() {
        return epochs.lastKey();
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

    /** Returns the parts of the receipt that were needed. */
    ReceiptContent check(ReceiptContent receipt) throws InvalidProofException {
        if (refusesOtherEpochs
                && !hasEpoch(receipt.epoch())
                && receipt.clusterId().equals(trusted.clusterId())) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_EPOCH,
                    "the receipt names epoch " + receipt.epoch()
                            + (receipt.epoch() < epochs.firstKey()
                                    ? ", and a history leads only forwards: check it with a cluster.yaml of that epoch or an earlier one"
                                    : ", which the history lacks: get a complete and current history"));
        }
        Map.Entry<Long, Signers> keys = nearest(receipt.epoch());
        return ReceiptChecker.check(receipt, trusted, keys.getKey(), keys.getValue());
    }

    /** Prefers a later epoch, because the keys of an earlier one may have been replaced. */
    private Map.Entry<Long, Signers> nearest(long epoch) {
        return Objects.requireNonNullElse(epochs.ceilingEntry(epoch), epochs.lastEntry());
    }
}
