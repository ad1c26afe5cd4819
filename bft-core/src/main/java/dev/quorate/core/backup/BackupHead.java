package dev.quorate.core.backup;

import dev.quorate.core.Backup;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * What precedes the state in a backup.
 *
 * @param config of the checkpoint's epoch
 * @param handovers frames that lead to that epoch, the oldest first; may be empty
 * @param certificate of the checkpoint, or {@link StableCertificate#ofBegin}. Signers beyond a quorum are dropped
 * @param serviceFiles by name, the small text files from which the service is constructed. No replica vouches for them, so a restore
 *     must write only those whose names its own program expects
 */
public record BackupHead(
        ClusterConfig config,
        List<Bytes> handovers,
        StableCertificate certificate,
        SortedMap<String, Bytes> serviceFiles) {

    public static final int MAX_HANDOVERS = BackupPart.MAX_HANDOVERS;
    public static final int MAX_FILES = 16;
    public static final int MAX_FILE_BYTES = 1 << 20;

    private static final Pattern FILE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    public BackupHead {
        handovers = List.copyOf(handovers);
        certificate = certificate.withSigners(config.protocol().quorum(config.n()));
        serviceFiles = Collections.unmodifiableSortedMap(new TreeMap<>(serviceFiles));
        if (handovers.size() > MAX_HANDOVERS) {
            throw new IllegalArgumentException("a backup has at most " + MAX_HANDOVERS + " handovers");
        }
        requireFit(serviceFiles);
    }

    /** Throws {@link IllegalArgumentException} if a backup cannot hold these service files. */
    public static void requireFit(SortedMap<String, Bytes> files) {
        boolean fit = files.size() <= MAX_FILES
                && files.keySet().stream().allMatch(FILE_NAME.asMatchPredicate())
                && files.values().stream().allMatch(BackupHead::isSmallText);
        if (!fit) {
            throw new IllegalArgumentException("a backup has at most " + MAX_FILES
                    + " service files, each with at most 1 MiB of text and a name that matches " + FILE_NAME);
        }
    }

    /** A fingerprint separates its parts by zeros, so no file may have one. */
    private static boolean isSmallText(Bytes content) {
        return content.length() <= MAX_FILE_BYTES
                && IntStream.range(0, content.length()).noneMatch(i -> content.at(i) == 0);
    }

    /** What people compare: it covers the configuration, the addresses and the service files. */
    public Fingerprint fingerprint() {
        return Fingerprint.of(config, serviceFiles);
    }

    /** The position of the state. */
    public SequenceNumber checkpoint() {
        return certificate.sequenceNumber();
    }

    /** Describes a whole backup that begins with this head. */
    Backup describe(boolean isConfigProven, SequenceNumber position, StateParts state, long bytes, Digest digest) {
        long entries = state.map().map(MapRoot::size).orElse(0L);
        return new Backup(
                config,
                isConfigProven,
                checkpoint(),
                position,
                entries,
                List.copyOf(serviceFiles.keySet()),
                fingerprint(),
                bytes,
                digest);
    }
}
