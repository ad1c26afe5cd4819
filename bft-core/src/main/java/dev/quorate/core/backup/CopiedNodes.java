package dev.quorate.core.backup;

import dev.quorate.core.map.MapRoot;
import dev.quorate.crypto.Bytes;
import java.util.function.Consumer;

/** Reports how much of a map has been copied, once for each MiB. */
final class CopiedNodes {
    private static final int MIB_BITS = 20;

    private final MapRoot map;
    private final String what;
    private final Consumer<String> progress;
    private long bytes;

    CopiedNodes(MapRoot map, String what, Consumer<String> progress) {
        this.map = map;
        this.what = what;
        this.progress = progress;
    }

    /** Counts a node, and returns it. */
    Bytes add(Bytes node) {
        long before = bytes >> MIB_BITS;
        bytes += node.length();
        long now = bytes >> MIB_BITS;
        if (now > before) {
            // The nodes are somewhat larger than the entries that the root counts.
            progress.accept(what + ": " + now + " of about " + Math.max(now, map.bytes() >> MIB_BITS) + " MiB");
        }
        return node;
    }
}
