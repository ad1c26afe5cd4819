package dev.quorate.core.wire;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Versions;

/**
 * How many elements one message may contain. The elements of a certificate may be a few bytes each, and become objects
 * of many times that size, so their number is bounded by what a correct replica needs to send, not only by the frame.
 *
 * @param replicas the limit for elements that occur once per replica
 * @param positions the limit for elements that occur once per position in a window
 * @param committed the limit for digests in one COMMITTED
 * @param signatureBytes the limit for a signature that a short NEW-VIEW uses many times
 * @param shortNewViews whether a NEW-VIEW omits {@link RepeatedSignatures}
 */
record Bounds(int replicas, int positions, int committed, int signatureBytes, boolean shortNewViews) {
    static Bounds of(ClusterConfig config) {
        int positions = config.limits().get(Limit.WINDOW);
        return new Bounds(
                config.n(),
                positions,
                Math.max(2 * positions, config.limits().catchUpPositions()),
                config.sizes().voteSignatureBytes(),
                config.versions().has(Versions.Feature.SHORT_NEW_VIEWS));
    }

    /** Elements of both kinds, at most two windows of positions. */
    int all() {
        return replicas + 2 * positions;
    }
}
