package dev.quorate.core.map;

import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** An engine whose records a test can see and damage, and whose unsynced writes it can undo. */
final class OpenEngine implements StateEngine {
    NavigableMap<Bytes, Bytes> records = new TreeMap<>();
    NavigableMap<Bytes, Bytes> aside = new TreeMap<>();
    boolean isFull;
    /** Runs before each read, and may throw. */
    Runnable bug = () -> {};

    int reads;
    int puts;
    /** Deletions that hit no record. */
    int idleDeletions;

    private NavigableMap<Bytes, Bytes> synced = new TreeMap<>();
    private final List<List<Change>> unsynced = new ArrayList<>();

    @Override
    public Optional<Bytes> get(Bytes key) {
        reads++;
        bug.run();
        return Optional.ofNullable(records.get(key));
    }

    @Override
    public void write(List<Change> changes, boolean sync) throws StoreException {
        if (isFull) {
            throw new StoreException(StoreException.Reason.FAILED, "the disk is full");
        }
        puts += (int) changes.stream().filter(c -> c.value().isPresent()).count();
        idleDeletions += (int) changes.stream()
                .filter(c -> c.value().isEmpty() && !records.containsKey(c.key()))
                .count();
        apply(changes, records);
        unsynced.add(List.copyOf(changes));
        if (sync) {
            unsynced.forEach(write -> apply(write, synced));
            unsynced.clear();
        }
    }

    private static void apply(List<Change> changes, Map<Bytes, Bytes> to) {
        changes.forEach(
                change -> to.compute(change.key(), (key, old) -> change.value().orElse(null)));
    }

    /** Keeps a random number of the first unsynced writes. */
    void losePower(Random random) {
        unsynced.subList(0, random.nextInt(unsynced.size() + 1)).forEach(write -> apply(write, synced));
        unsynced.clear();
        records = new TreeMap<>(synced);
    }

    /** The ids of the stored nodes, whole or partial; one that is stored in both ways occurs twice. */
    List<NodeId> nodes() {
        return records.keySet().stream()
                .filter(key -> key.length() > 1)
                .map(key -> NodeId.read(key.last(NodeId.BYTES).unsafeBuffer()))
                .sorted()
                .toList();
    }

    /** Flips a bit of a whole node. */
    void damage(NodeId id) {
        Bytes key = NodeTable.putWhole(id, Bytes.EMPTY).key();
        byte[] content = records.get(key).toArray();
        content[content.length - 1] ^= 1;
        records.put(key, Bytes.wrap(content));
    }

    @Override
    public void setAside() {
        aside = aside.isEmpty() ? records : aside;
        records = new TreeMap<>();
        synced = new TreeMap<>();
        unsynced.clear();
    }

    @Override
    public Optional<Bytes> salvage(Bytes key) {
        return Optional.ofNullable(aside.get(key));
    }

    @Override
    public void dropSalvage() {
        aside = new TreeMap<>();
    }

    @Override
    public void close() {}
}
