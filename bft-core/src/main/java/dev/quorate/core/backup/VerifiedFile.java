package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.backup.BackupReader.MapNode;
import dev.quorate.core.map.MapLoader;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.files.UserFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A backup file that was read to its end, with what its tail proves. The state stays in the file. */
record VerifiedFile(Path path, Trust trust, BackupHead head, boolean isConfigProven, Tail tail) {

    /** Takes the state of a file. The nodes can be read only during the call. */
    @FunctionalInterface
    interface StateTaker {
        void take(StateImage image, MapLoader.Source nodes) throws IOException;
    }

    /** Reads the whole file. A refusal names it. */
    private static VerifiedFile read(Path path, Trust trust, Tails tails, Consumer<String> progress)
            throws IOException {
        if (Files.isDirectory(path)) {
            throw new InvalidBackupException(path + ": not a backup, but a directory");
        } else if (Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
            throw new InvalidBackupException(
                    path + " is a pipe or a device, but has to be read twice: copy it into a file");
        }
        try (InputStream stream = UserFiles.open(path)) {
            progress.accept("verifying " + path);
            BackupReader reader = new BackupReader(stream, trust);
            Optional<CopiedNodes> counted = reader.readImage()
                    .flatMap(StateImage::map)
                    .map(map -> new CopiedNodes(map, "verifying " + path, progress));
            for (Optional<MapNode> node = reader.nextNode(); node.isPresent(); node = reader.nextNode()) {
                counted.orElseThrow().add(node.get().content());
            }
            reader.finish(tails);
            return new VerifiedFile(path, trust, reader.head(), reader.isConfigProven(), reader.tail());
        } catch (InvalidBackupException e) {
            throw new InvalidBackupException(path + ": " + e.getMessage());
        }
    }

    /** Reads several files, which share the frames that they have in common. */
    static List<VerifiedFile> readAll(List<Path> paths, Trust trust, Consumer<String> progress) throws IOException {
        Tails tails = new Tails(trust);
        List<VerifiedFile> files = new ArrayList<>();
        for (Path path : paths) {
            files.add(read(path, trust, tails, progress));
        }
        return files;
    }

    ClusterConfig config() {
        return head.config();
    }

    /** Whether its state is the one that a certificate names. The certificate may be of a later epoch, which began there. */
    boolean holds(StableCertificate certificate) {
        return certificate.sequenceNumber().equals(head.checkpoint())
                && (certificate.equals(StableCertificate.INITIAL)
                        || certificate.root().equals(head.certificate().root()));
    }

    /** Reads the state again, and verifies it again. There is none at position 0. */
    void readState(StateTaker taker) throws IOException {
        try (InputStream stream = UserFiles.open(path)) {
            BackupReader reader = new BackupReader(stream, trust);
            if (!reader.head().equals(head)) {
                throw new InvalidBackupException(path + " was replaced while it was being read");
            }
            Optional<StateImage> image = reader.readImage();
            if (image.isPresent()) {
                taker.take(image.get(), id -> reader.nextNode().orElseThrow().content());
            }
        }
    }

    /** Reads the file again, and returns where the content of each of its nodes begins. */
    Map<NodeId, Long> nodeOffsets() throws IOException {
        Map<NodeId, Long> offsets = new HashMap<>();
        try (InputStream stream = UserFiles.open(path)) {
            BackupReader reader = new BackupReader(stream, trust);
            for (Optional<MapNode> node = reader.nextNode(); node.isPresent(); node = reader.nextNode()) {
                offsets.put(node.get().id(), reader.offsetOf(node.get()));
            }
        }
        return offsets;
    }
}
