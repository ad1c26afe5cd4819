package dev.quorate.operator.change;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.Waiting;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A change that is being made.
 *
 * @param answers of the replicas that run
 * @param undo deletes the files and USIGs that are of no use if nothing comes of it
 * @param provenKeys keys that are not in the directory, but have signed a card
 */
record PendingChange(
        ClusterFolder folder,
        ClusterConfig inForce,
        Map<ReplicaId, ReplicaStatus> answers,
        ClusterChange change,
        List<Closeable> undo,
        Set<PublicKey> provenKeys,
        Waiting waiting) {
    /** The id of the replica with that number. */
    ReplicaId idOf(int number) {
        return ClusterFolder.replica(inForce, number).id();
    }

    /** Whether a replica would find what is made for it here. Its key does not show that: it may be a mere copy. */
    boolean runsHere(int replica) {
        return Files.exists(folder.storeDirectory(replica));
    }

    /**
     * The number of a new client.
     *
     * @param avoidsFiles whether to skip the numbers of key files in the directory, which revoked clients may have left
     */
    int newClientNumber(boolean avoidsFiles) throws IOException {
        int number = inForce.nextClientId().value();
        while (avoidsFiles && PrivateFiles.exists(folder.clientKey(number))) {
            number++;
        }
        return number;
    }

    /** Returns the given public key if there is one. Otherwise generates a key in the file, and returns its public key. */
    PublicKey newKey(Path file, Bytes madeElsewhere) throws IOException {
        if (madeElsewhere != null) {
            return new PublicKey(inForce.signatureScheme(), madeElsewhere);
        }
        PublicKey key = ClusterFolder.newKey(file, inForce.signatureScheme());
        made(file);
        return key;
    }

    /** Notes a file that is of no use if nothing comes of the change. */
    void made(Path file) {
        undo.add(() -> Files.deleteIfExists(file));
    }

    /** Nothing comes of it: deletes what was made. */
    void discard() {
        try {
            for (Closeable step : undo) {
                step.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
