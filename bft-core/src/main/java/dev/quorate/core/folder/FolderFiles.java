package dev.quorate.core.folder;

import dev.quorate.core.Card.Role;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.SignedChange;
import dev.quorate.core.config.ClusterConfigYaml;
import dev.quorate.core.proof.HandoverFrames;
import dev.quorate.core.runtime.EpochFile;
import dev.quorate.core.runtime.TrustedReplicas;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.UserFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What one member has in a {@link ClusterFolder}, which several processes may keep up to date at the same time. */
public record FolderFiles(ClusterFolder folder, int replica) implements ReplicaFiles {
    private static final Logger LOG = LoggerFactory.getLogger(FolderFiles.class);

    @Override
    public List<Identity> nextIdentities() {
        return nextIdentities(folder.replicaKey(replica));
    }

    /** Returns the keys of a client, and leaves the directory ready for its next start. */
    public static List<Identity> nextOfClient(ClusterFolder folder, int id, ClusterConfig inForce) {
        Path file = folder.clientKey(id);
        Optional<ClientInfo> client = inForce.clientNumbered(id);
        try {
            if (client.isPresent()) {
                if (mayWrite(folder, file, inForce) && write(folder, inForce)) {
                    LOG.info(
                            "Stored the configuration of {} in {}. If a restart replaces that directory, update its source too",
                            inForce.epoch(),
                            folder.path());
                }
                use(file, client.get().key());
            }
        } catch (IOException e) {
            LOG.warn(
                    "Cannot store the configuration of {} in {} ({}). Put the current cluster.yaml there before client {} restarts, or it may be locked out",
                    inForce.epoch(),
                    folder.path(),
                    e.toString(),
                    id);
        }
        return nextIdentities(file);
    }

    /**
     * After a rejoin, a client's configuration has its private timeouts. A replica that lives in the directory updates it itself, and
     * would skip a handover if it started from a newer file, so only a new key overrides that.
     */
    private static boolean mayWrite(ClusterFolder folder, Path key, ClusterConfig inForce) throws IOException {
        return inForce.epoch().renewals() == 0
                && (Files.exists(ClusterFolder.next(key)) || !(hasReplica(folder) || hasReplica(homeOfConfig(folder))));
    }

    /** The file may be a link into a replica's directory. */
    private static ClusterFolder homeOfConfig(ClusterFolder folder) throws IOException {
        return new ClusterFolder(folder.configFile().toRealPath().getParent());
    }

    private static boolean hasReplica(ClusterFolder folder) throws IOException {
        return folder.numbersOfKeys(Role.REPLICA).stream()
                .anyMatch(number -> Files.exists(folder.storeDirectory(number)));
    }

    private static List<Identity> nextIdentities(Path file) {
        try {
            return identities(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void keep(ClusterConfig inForce) {
        try {
            write(folder, inForce);
            if (inForce.replicaNumbered(replica).isPresent()) {
                use(
                        folder.replicaKey(replica),
                        inForce.replicaNumbered(replica).get().key());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void keepHandover(long epoch, Bytes configuration, Bytes handover) throws IOException {
        EpochFile.HANDOVER.keep(folder, epoch, handover);
        EpochFile.CONFIGURATION.keep(folder, epoch, configuration);
    }

    @Override
    public void keepChange(long epoch, SignedChange change) throws IOException {
        EpochFile.CHANGE.keep(folder, epoch, change.encode());
    }

    @Override
    public void keepFrames(long epoch, Bytes frames) throws IOException {
        EpochFile.FRAMES.keep(folder, epoch, frames);
    }

    @Override
    public Optional<Bytes> frames(long epoch) {
        return read(EpochFile.FRAMES.in(folder, epoch), HandoverFrames.MAX_FILE_BYTES);
    }

    @Override
    public Optional<Bytes> configuration(long epoch) {
        return read(EpochFile.CONFIGURATION.in(folder, epoch), ClusterConfigYaml.MAX_FILE_BYTES);
    }

    private static Optional<Bytes> read(Path file, int maxBytes) {
        try {
            // Opening a pipe would wait for ever.
            return Files.isRegularFile(file)
                    ? Optional.of(Bytes.wrap(UserFiles.read(file, maxBytes)))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // Earlier releases kept none.
        }
    }

    @Override
    public void halted(String reason) {
        try {
            DurableWrite.FOLDER_FILE.replace(folder.haltFile(replica), reason + "\n");
        } catch (IOException e) {
            LOG.warn(
                    "Cannot write {} ({}), so only this log says why the replica has stopped",
                    folder.haltFile(replica),
                    e.toString());
        }
    }

    /** The next key, then the current one. This order misses neither while another process renames the file. */
    public static List<Identity> identities(Path file) throws IOException {
        List<Identity> found = new ArrayList<>();
        ifThere(ClusterFolder.next(file)).ifPresent(found::add);
        ifThere(file).ifPresent(found::add);
        return found;
    }

    private static Optional<Identity> ifThere(Path file) throws IOException {
        try {
            return PrivateFiles.exists(file) ? Optional.of(Identity.load(file)) : Optional.empty();
        } catch (NoSuchFileException | ConfigException e) {
            if (PrivateFiles.exists(file)) {
                throw e;
            }
            return Optional.empty(); // Another process has just moved it.
        }
    }

    /** Replaces an older configuration, and keeps a copy of it. Returns whether it has. */
    public static boolean write(ClusterFolder folder, ClusterConfig inForce) throws IOException {
        if (inForce.versions().isOfLaterRelease()) {
            return false; // The file would lack the keys that this release does not know.
        }
        String yaml = inForce.toYaml();
        // Many clients may do this while they wait for the same thread, and parsing takes far longer than comparing.
        byte[] present = UserFiles.read(folder.configFile(), ClusterConfigYaml.MAX_FILE_BYTES);
        if (Arrays.equals(present, yaml.getBytes(StandardCharsets.UTF_8))) {
            return false;
        }
        ClusterConfig before = folder.config();
        if (before.epoch().number() < inForce.epoch().number()) {
            EpochFile.CONFIGURATION.keep(
                    folder, before.epoch().number(), Bytes.wrap(before.toYaml().getBytes(StandardCharsets.UTF_8)));
        }
        if (before.clusterId().equals(inForce.clusterId())
                && before.epoch().number() + 1 == inForce.epoch().number()) {
            // A client that starts from the new file could not tell a rotation from a replacement.
            TrustedReplicas trusted = new TrustedReplicas(before, Optional.of(folder.path()));
            trusted.enter(inForce);
            trusted.pinRotations();
        }
        // Read again, because another process may have written a later epoch while the copy was synced.
        ClusterConfig latest = folder.config();
        boolean isOlder = Epoch.isBefore(latest.epoch().code(), inForce.epoch().code())
                || (!inForce.epoch().isFirst()
                        && !latest.withNewerUsigsOf(inForce).equals(latest));
        if (isOlder) {
            DurableWrite.FOLDER_FILE.replace(folder.configFile(), yaml);
        }
        return isOlder;
    }

    /** Activates the pending key if it is the one in the configuration. */
    public static void use(Path file, PublicKey known) throws IOException {
        Path next = ClusterFolder.next(file);
        SignatureScheme scheme = SignatureScheme.named(known.scheme());
        if (ifThere(next)
                .filter(key -> publicKey(scheme, key.key()).equals(known))
                .isEmpty()) {
            return;
        }
        try {
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            PrivateFiles.syncDirectory(file.toAbsolutePath().getParent());
        } catch (NoSuchFileException e) {
            // Another process was faster.
        }
    }

    public static PublicKey publicKey(SignatureScheme scheme, PrivateKey key) {
        try {
            return scheme.publicKey(key);
        } catch (InvalidKeyException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }
}
