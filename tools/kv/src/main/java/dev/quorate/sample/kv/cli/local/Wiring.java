package dev.quorate.sample.kv.cli.local;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Has all connections between the replicas of a cluster on this machine pass through this process, which can cut them.
 * Clients still reach every replica. Thread-safe.
 */
public final class Wiring implements AutoCloseable {
    private final List<KvFolder> folders;
    private final List<Wire> wires = new ArrayList<>();
    private final Set<ReplicaId> isolated = ConcurrentHashMap.newKeySet();

    /** Chooses the port at which one replica dials another. */
    public interface Router {
        int port(ReplicaInfo from, ReplicaInfo to) throws IOException;
    }

    /** Takes the replicas' files out of a directory of which none has started yet. */
    public Wiring(KvFolder folder) throws IOException {
        this.folders = reroute(folder, (from, to) -> {
            Wire wire = new Wire(to.port(), Duration.ZERO, () -> !isIsolated(from.id()) && !isIsolated(to.id()));
            wires.add(wire);
            return wire.port();
        });
    }

    /** Moves each replica's files to a directory in which its peers have the router's ports. Returns these directories, by id. */
    public static List<KvFolder> reroute(KvFolder folder, Router router) throws IOException {
        ClusterConfig config = folder.config();
        List<KvFolder> folders = new ArrayList<>();
        for (ReplicaInfo replica : config.replicas()) {
            String yaml = Files.readString(folder.files().configFile());
            for (ReplicaInfo peer : config.replicas()) {
                // Of two replicas, the one with the lower id connects to the other.
                if (peer.id().value() > replica.id().value()) {
                    yaml = yaml.replace(address(peer.port()), address(router.port(replica, peer)));
                }
            }
            folders.add(moveFiles(folder, replica.id().value(), yaml));
        }
        return folders;
    }

    private static String address(int port) {
        return KvFolder.HOST + ":" + port;
    }

    private static KvFolder moveFiles(KvFolder folder, int id, String yaml) throws IOException {
        KvFolder own = new KvFolder(folder.path().resolve("wired-" + id));
        Files.createDirectory(own.path());
        DurableWrite.FOLDER_FILE.replace(own.files().configFile(), yaml);
        Files.copy(folder.storeFile(), own.storeFile());
        Files.move(folder.files().replicaKey(id), own.files().replicaKey(id));
        Files.move(folder.files().firstStart(id), own.files().firstStart(id));
        if (Files.exists(folder.files().usigDirectory(id))) {
            Files.move(folder.files().usigDirectory(id), own.files().usigDirectory(id));
        }
        return own;
    }

    /** From which to start that replica. */
    public KvFolder folder(int id) {
        return folders.get(id);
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
