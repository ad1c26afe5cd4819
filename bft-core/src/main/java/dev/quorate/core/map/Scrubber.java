package dev.quorate.core.map;

import dev.quorate.core.KeyRange;
import dev.quorate.crypto.Bytes;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Reads a map from the engine, a portion at a time and round after round, so that damage is found while peers can repair it. */
final class Scrubber {
    static final int STEP_BYTES = 1 << 20;

    /** The key at which the next step begins. */
    private Bytes next = Bytes.EMPTY;

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong rounds = new AtomicLong();

    /**
     * Checks the next portion. Every step may get a newer root.
     *
     * @param source reads past the cache, and throws if a node is damaged
     */
    void step(MapRoot root, NodeSource source) {
        long before = bytes.get();
        NodeSource counted = id -> count(source.load(id));
        Cursor entries = Cursor.ascending(counted.load(root.node()), next, Optional.empty(), counted);
        while (entries.hasNext()) {
            entries.skip();
            if (bytes.get() - before >= STEP_BYTES) {
                next = KeyRange.key(entries.skippedKey()).to().orElseThrow();
                return;
            }
        }
        next = Bytes.EMPTY;
        rounds.incrementAndGet();
    }

    private Node count(Node node) {
        bytes.addAndGet(node.length());
        return node;
    }

    /** On any thread. */
    long bytes() {
        return bytes.get();
    }

    /** How often it has reached the end of the map. On any thread. */
    long rounds() {
        return rounds.get();
    }
}
