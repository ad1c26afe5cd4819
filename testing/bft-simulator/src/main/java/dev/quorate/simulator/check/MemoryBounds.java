package dev.quorate.simulator.check;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.smr.Footprint;
import java.util.OptionalLong;

/**
 * How much a correct replica may hold, whatever the others send.
 *
 * @param window {@code L}: no accepted or executed position lies further beyond the stable checkpoint, and nothing is
 *     kept of positions further below it
 * @param pendingRequests requests that wait: for every client its sessions' outstanding requests
 * @param pendingBytes bytes of these
 * @param windowBytes bytes of the batches that one view may bring into a window
 * @param positionBytes bytes of the batches at one position, however many views pass. PBFT holds those of the proposal,
 *     the certificate and the decision, and the next primary one for each other replica. Empty for MinBFT, which holds one
 *     for each view
 */
public record MemoryBounds(
        long window, long pendingRequests, long pendingBytes, long windowBytes, OptionalLong positionBytes) {
    /** The bounds that follow from a cluster's limits. */
    public static MemoryBounds of(ClusterConfig config) {
        Limits limits = config.limits();
        long window = limits.get(Limit.WINDOW);
        long requestsPerClient = 2L * limits.get(Limit.SESSIONS_PER_CLIENT) * limits.get(Limit.REQUESTS_PER_SESSION);
        long sections = Math.ceilDiv(window, limits.sectionPositions());
        return new MemoryBounds(
                window,
                config.clients().size() * requestsPerClient,
                limits.pendingBytes(),
                sections * (limits.sectionBytes() + Footprint.of(limits.maxProposalBytes())),
                config.protocol() == Protocol.PBFT
                        ? OptionalLong.of((config.n() + 2L) * limits.maxProposalBytes())
                        : OptionalLong.empty());
    }

    /**
     * Bytes of batches. A view brings no more than two windows, see {@link #logEntries}. Batches of several views may be
     * prepared at different positions, but no position holds more than {@link #positionBytes}.
     */
    long logBytes(long views, long positions) {
        long proposed = 2 * windowBytes * views;
        return positionBytes.isPresent() ? Math.min(proposed, positions * positionBytes.getAsLong()) : proposed;
    }

    /**
     * Positions of which a replica may hold anything: those of the window, and below it those that are stable elsewhere
     * and that it has yet to execute, at most as many again.
     */
    long logEntries(long stable, long executed) {
        return window + Math.min(window, Math.max(0, stable - executed));
    }
}
