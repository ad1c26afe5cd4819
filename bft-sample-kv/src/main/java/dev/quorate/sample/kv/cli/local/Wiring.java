package dev.quorate.sample.kv.cli.local;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.DurableWrite;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Has all connections between the replicas of a cluster on this machine pass through this process, which can cut them.
 * Clients still reach every replica. Thread-safe.
 */
public final class Wiring implements AutoCloseable {
    private final KvFolder folder;
    private final List<Wire> wires = new ArrayList<>();
    private final Set<ReplicaId> isolated = ConcurrentHashMap.newKeySet();

    /** Takes the replicas' files out of a folder of which none has started yet. */
    public Wiring(KvFolder folder) throws IOException {
        this.folder = folder;
        ClusterConfig config = folder.config();
        for (ReplicaInfo replica : config.replicas()) {
            String yaml = Files.readString(folder.files().configFile());
            for (ReplicaInfo peer : config.replicas()) {
                // Of two replicas, the one with the lower id connects to the other.
                if (peer.id().value() > replica.id().value()) {
                    Wire wire = new Wire(peer.port(), () -> !isIsolated(replica.id()) && !isIsolated(peer.id()));
                    wires.add(wire);
                    yaml = yaml.replace(address(peer.port()), address(wire.port()));
                }
            }
            moveFiles(replica.id().value(), yaml);
        }
    }

    private static String address(int port) {
        return KvFolder.HOST + ":" + port;
    }

    private void moveFiles(int id, String yaml) throws IOException {
        KvFolder own = folder(id);
        Files.createDirectory(own.path());
        DurableWrite.FOLDER_FILE.replace(own.files().configFile(), yaml);
        Files.copy(folder.storeFile(), own.storeFile());
        Files.move(folder.files().replicaKey(id), own.files().replicaKey(id));
        Files.move(folder.files().firstStart(id), own.files().firstStart(id));
        if (Files.exists(folder.files().usigDirectory(id))) {
            Files.move(folder.files().usigDirectory(id), own.files().usigDirectory(id));
        }
    }

    /** From which to start that replica. */
    public KvFolder folder(int id) {
        Path path = folder.path().resolve("wired-" + id);
        return new KvFolder(path);
    }

    public boolean isIsolated(ReplicaId id) {
        return isolated.contains(id);
    }

    /** Cuts a replica off from all others, or lets them connect again. */
    public void isolate(ReplicaId id, boolean isIsolated) {
        if (isIsolated) {
            isolated.add(id);
            wires.forEach(Wire::check);
        } else {
            isolated.remove(id);
        }
    }

    @Override
    public void close() throws IOException {
        for (Wire wire : wires) {
            wire.close();
        }
    }
}
