package dev.quorate.core.backup;

import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.storage.StoppedStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The nodes of a map, from whichever store or backup file has an undamaged copy. Not thread-safe. */
final class StoredNodes implements BackupWriter.Nodes {
    private final List<MapStore> maps = new ArrayList<>();
    private final List<VerifiedFile> files;
    /** Where the files have their nodes. A file is indexed only if the stores lack a node. */
    private final Map<Path, Map<NodeId, Long>> offsets = new HashMap<>();

    private final List<String> unreadable = new ArrayList<>();

    /** The engines are closed with their stores. */
    StoredNodes(List<StoppedStore> stores, List<VerifiedFile> files) {
        this.files = files;
        for (StoppedStore store : stores) {
            try {
                maps.add(MapStore.open(store.engine(), new MapStore.Memory(0, 0)));
            } catch (StoreException e) {
                unreadable.add(e.getMessage());
            }
        }
    }

    /** Reads a whole map, and says what it lacks; empty if it is complete. A stream could not take back half of a state. */
    Optional<String> lack(MapRoot map, Consumer<String> progress) throws IOException {
        CopiedNodes counted = new CopiedNodes(map, "checking the map", progress);
        Deque<NodeId> next = new ArrayDeque<>(List.of(map.node()));
        long missing = 0;
        while (!next.isEmpty()) {
            Optional<Bytes> node = find(next.pop());
            if (node.isPresent()) {
                StateParts.children(counted.add(node.get())).forEach(next::push);
            } else {
                missing++;
            }
        }
        String why = unreadable.isEmpty() ? "" : " (" + String.join("; ", unreadable) + ")";
        return missing == 0
                ? Optional.empty()
                : Optional.of(
                        missing + " of its map's nodes " + (missing == 1 ? "is" : "are") + " damaged or missing" + why);
    }

    @Override
    public Bytes read(NodeId id) throws IOException {
        return find(id).orElseThrow(
                        () -> new IOException("the map's " + id + " was readable a moment ago: check the disk"));
    }

    private Optional<Bytes> find(NodeId id) throws IOException {
        for (MapStore map : maps) {
            Optional<Bytes> node = map.find(id);
            if (node.isPresent()) {
                return node;
            }
        }
        for (VerifiedFile file : files) {
            if (!offsets.containsKey(file.path())) {
                offsets.put(file.path(), file.nodeOffsets());
            }
            Long offset = offsets.get(file.path()).get(id);
            if (offset != null) {
                try (InputStream in = Files.newInputStream(file.path())) {
                    in.skipNBytes(offset);
                    return Optional.of(Bytes.wrap(in.readNBytes(id.length()))).filter(id::matches);
                }
            }
        }
        return Optional.empty();
    }
}
