package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * What precedes the state in a backup.
 *
 * @param config of the checkpoint's epoch
 * @param handovers frames that lead to that epoch, the oldest first; may be empty
 * @param certificate of the checkpoint, or {@link StableCertificate#ofBegin}. Signers beyond a quorum are dropped
 * @param serviceFiles by name, the small files from which the service is constructed. No replica vouches for them, so a restore
 *     must write only those whose names its own program expects
 */
public record BackupHead(
        ClusterConfig config,
        List<Bytes> handovers,
        StableCertificate certificate,
        SortedMap<String, Bytes> serviceFiles) {

    public static final int MAX_HANDOVERS = 64;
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
                && files.values().stream().allMatch(content -> content.length() <= MAX_FILE_BYTES);
        if (!fit) {
            throw new IllegalArgumentException("a backup has at most " + MAX_FILES
                    + " service files, each of at most 1 MiB and with a name that matches " + FILE_NAME);
        }
    }

    /** The position of the state. */
    public SequenceNumber checkpoint() {
        return certificate.sequenceNumber();
    }
}
