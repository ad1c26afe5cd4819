package dev.quorate.core.receipt;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.ProofText;
import dev.quorate.core.proof.Signers;
import dev.quorate.core.runtime.EpochFile;
import dev.quorate.crypto.PublicKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a checker knows of a cluster's past, and the rule for old signatures that follows from it: see docs/build/old-evidence.md. A
 * {@link ClusterHistory} fills a fresh copy, and never changes it afterwards.
 *
 * @param configs all that the checker trusts
 * @param begins by epoch, a position that no earlier epoch has exceeded
 */
record KnownEpochs(
        ClusterConfig trusted,
        List<ClusterConfig> configs,
        NavigableMap<Long, Signers> signers,
        NavigableMap<Long, Long> begins,
        List<Withdrawal> withdrawals) {

    /** The kinds of signed evidence, and what to do about a doubtful one. */
    enum Kind {
        RECEIPT("Ask for a new receipt, or confirm a journalled call with 'check-receipt --journal EXPORT'"),
        READ("Ask for a new proof or export"),
        PROOF("Ask for a new proof"),
        BACKUP("Compare its SHA-256 with your records, or take a new backup");

        private final String remedy;

        Kind(String remedy) {
            this.remedy = remedy;
        }

        String noun() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Proofs and backups, in contrast, prove the configuration of their epoch. */
        private boolean isReceipt() {
            return this == RECEIPT || this == READ;
        }

        private int needed(Signers signers) {
            return isReceipt() ? signers.f() + 1 : signers.quorum();
        }
    }

    static KnownEpochs of(ClusterConfig trusted) {
        KnownEpochs known =
                new KnownEpochs(trusted, new ArrayList<>(), new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
        known.add(trusted);
        return known;
    }

    KnownEpochs copy() {
        return new KnownEpochs(
                trusted, configs, new TreeMap<>(signers), new TreeMap<>(begins), new ArrayList<>(withdrawals));
    }

    void add(ClusterConfig config) {
        Epoch epoch = config.epoch();
        configs.add(config);
        signers.putIfAbsent(epoch.number(), Signers.of(config));
        if (epoch.hasBegun()) {
            begins.merge(epoch.number(), epoch.begin().value(), Math::min);
        }
    }

    /** Learns from a history how epochs have ended: its decisions, and the positions in the handovers between trusted epochs. */
    void addEndsIn(Path directory) throws IOException {
        for (Path file : EpochFile.DECISION.list(directory).values()) {
            Withdrawal.read(file, trusted, false).ifPresent(withdrawals::add);
        }
        for (Map.Entry<Long, Path> file : EpochFile.HANDOVER.list(directory).entrySet()) {
            long epoch = file.getKey();
            try {
                if (signers.containsKey(epoch) && signers.containsKey(epoch - 1)) {
                    begins.merge(epoch, verify(file.getValue(), epoch).end(), Math::min);
                }
            } catch (InvalidProofException e) {
                // The epoch's keys are trusted without this file, and a later configuration still bounds the position.
            }
        }
    }

    /** Verifies a handover with the keys of the last known epoch before it. */
    KeyChange.Proven verify(Path file, long epoch) throws IOException, InvalidProofException {
        Map.Entry<Long, Signers> before = signers.lowerEntry(epoch);
        try {
            return Optional.of(KeyChange.fromFile(ProofText.readFile(file, KeyChange.MAX_FILE_BYTES)))
                    .filter(change -> change.epoch() == epoch)
                    .flatMap(change -> change.verify(trusted, before.getValue()))
                    .orElseThrow(() -> new InvalidProofException(
                            RejectionReason.BAD_SIGNATURE,
                            "no quorum of epoch " + before.getKey() + " has signed it. "
                                    + (before.getKey() + 1 < epoch
                                            ? "The history lacks epoch " + (before.getKey() + 1)
                                            : "It is forged, or from another cluster")));
        } catch (InvalidProofException e) {
            throw new InvalidProofException(e.reason(), file.getFileName() + ": " + e.getMessage());
        }
    }

    Optional<Path> withdrawing(Predicate<Withdrawal> covers) {
        return withdrawals.stream().filter(covers).map(Withdrawal::file).findFirst();
    }

    /** A position before the epoch is legitimate, because a retry gets the first execution's statement. */
    void requireStanding(Kind kind, long epoch, SequenceNumber position, Optional<Path> withdrawing)
            throws InvalidProofException {
        if (withdrawing.isPresent()) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_EPOCH,
                    "a recovery has withdrawn this " + kind.noun() + ", as " + withdrawing.get()
                            + " says. Ask for a new one");
        }
        for (long end : begins.tailMap(epoch, false).values()) {
            if (position.value() > end) {
                throw new InvalidProofException(
                        RejectionReason.WRONG_EPOCH,
                        "the " + kind.noun() + " is forged: it names position " + position.value() + ", but epoch "
                                + epoch + " had ended by position " + end);
            }
        }
    }

    /** @param keys those that have signed; empty for a state that needs no signature */
    List<String> doubts(Kind kind, long epoch, SequenceNumber position, List<PublicKey> keys) {
        List<String> doubts = new ArrayList<>();
        String subject = "a " + kind.noun() + " of epoch " + epoch;
        long own = trusted.epoch().number();
        String remedy =
                Math.max(epoch, signers.lastKey()) > own ? "Check it with the current cluster.yaml" : kind.remedy;
        Stream.of(signers.lastKey(), own)
                .filter(judge -> !keys.isEmpty() && signers.get(judge).countIn(keys) < kind.needed(signers.get(judge)))
                .findFirst()
                .ifPresent(judge -> doubts.add(subject + " may be forged: its signatures would not suffice in epoch "
                        + judge + ". " + (judge > epoch ? kind.remedy : remedy)));
        boolean hasEnded = epoch < signers.lastKey()
                || withdrawing(any -> any.decision().epoch() == epoch).isPresent();
        if (hasEnded && !isUntouched(epoch, position)) {
            doubts.add(subject
                    + " may have been undone: that epoch has ended, and your cluster.yaml does not rule out a recovery. "
                    + remedy);
        }
        return doubts;
    }

    /** The batches after a backup's checkpoint have other signers than its state, so any quorum of their epoch must be sound. */
    List<String> doubtsOfTail(ClusterConfig ofBackup) {
        List<PublicKey> keys =
                ofBackup.replicas().stream().map(ClusterConfig.ReplicaInfo::key).toList();
        long retired = keys.size() - signers.lastEntry().getValue().countIn(keys);
        return ofBackup.epoch().number() < signers.lastKey()
                        && retired + ofBackup.f() >= Signers.of(ofBackup).quorum()
                ? List.of("the batches after the backup's checkpoint may be forged: too many keys of "
                        + ofBackup.epoch() + " are retired. " + Kind.BACKUP.remedy)
                : List.of();
    }

    /** Only the trusted configuration counts, because a retired quorum can forge a history. */
    private boolean isUntouched(long epoch, SequenceNumber position) {
        return trusted.versions().has(Versions.Feature.RECORDED_RECOVERIES)
                && trusted.recoveries().since() <= epoch
                && epoch < trusted.epoch().number()
                && trusted.recoveries()
                        .checkpoint(epoch)
                        .filter(position::isAfter)
                        .isEmpty();
    }
}
