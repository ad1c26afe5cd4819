package dev.quorate.core.runtime;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.state.Manifest;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.Snapshot;
import dev.quorate.core.storage.StoredSnapshot;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Converts between the protocol's states and the store's snapshots. */
final class StoredImages {
    private StoredImages() {}

    static Snapshot toSnapshot(SequenceNumber at, StateImage image) {
        List<Digest> digests = image.digests();
        List<Snapshot.Chunk> chunks = new ArrayList<>(digests.size());
        for (int i = 0; i < digests.size(); i++) {
            chunks.add(new Snapshot.Chunk(digests.get(i), image.chunks().get(i)));
        }
        return new Snapshot(at, Bytes.EMPTY, Manifest.withMap(image.map(), image.manifest()), chunks);
    }

    /** Returns the states that are not damaged, by position. */
    static NavigableMap<SequenceNumber, StateImage> read(List<StoredSnapshot> snapshots) {
        NavigableMap<SequenceNumber, StateImage> states = new TreeMap<>();
        Map<Digest, Bytes> chunks = new TreeMap<>();
        for (StoredSnapshot snapshot : snapshots) {
            read(snapshot, chunks).ifPresent(state -> states.put(snapshot.sequenceNumber(), state));
        }
        return states;
    }

    /** @param known the chunks read so far, cached because consecutive states share most of their chunks */
    private static Optional<StateImage> read(StoredSnapshot snapshot, Map<Digest, Bytes> known) {
        Bytes manifest = Manifest.withoutMap(snapshot.manifest());
        Optional<List<Digest>> digests = Manifest.chunkDigests(manifest);
        if (!snapshot.isComplete() || !digests.equals(Optional.of(snapshot.chunkDigests()))) {
            return Optional.empty();
        }
        List<Bytes> chunks = new ArrayList<>();
        for (int i = 0; i < snapshot.chunkDigests().size(); i++) {
            Digest digest = snapshot.chunkDigests().get(i);
            if (!known.containsKey(digest)) {
                snapshot.chunk(i).ifPresent(chunk -> known.put(digest, chunk));
            }
            if (!known.containsKey(digest)) {
                return Optional.empty();
            }
            chunks.add(known.get(digest));
        }
        return Optional.of(StateImage.of(manifest, chunks).with(Manifest.mapOf(snapshot.manifest())));
    }
}
