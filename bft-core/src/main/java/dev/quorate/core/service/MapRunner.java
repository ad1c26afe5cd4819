package dev.quorate.core.service;

import dev.quorate.core.MapStatistics;
import dev.quorate.core.map.MapDamagedException;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.message.NodeRequest;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.Optional;

/** Carries out on the store of a service's map what the protocol asks for. Thread-safe. */
public final class MapRunner {
    /** Empty unless the service is a {@link dev.quorate.core.MapService}. */
    private final Optional<ServiceMap> map;

    MapRunner(Optional<ServiceMap> map) {
        this.map = map;
    }

    /** Returns the event that answers the effect, if it has one. Throws if the replica cannot go on. */
    public Optional<Event> run(Effect.ForMap effect) throws IOException {
        try {
            if (effect instanceof Effect.ReadNodes read) {
                return Optional.of(read(read.request()));
            } else if (effect instanceof Effect.ImportNodes step) {
                return Optional.of(importNodes(step));
            } else if (effect instanceof Effect.ReleaseMaps release) {
                store().release(release.from(), release.leased());
                return Optional.empty();
            }
            store().scrub();
            return Optional.of(new Event.Scrubbed(store().hasShrunk()));
        } catch (MapDamagedException e) {
            return Optional.of(new Event.StateDamaged(e.getMessage()));
        }
    }

    /** See {@link MapStore#spillThrough}. */
    public void spillThrough(Runnable request) {
        map.ifPresent(own -> own.store().spillThrough(request));
    }

    /** Writes the spill that has begun. Throws if the replica cannot go on. */
    public void finishSpill() throws IOException {
        try {
            store().finishSpill();
        } catch (MapDamagedException e) {
            // The store remembers that, so the next call or scrub reports it.
        }
    }

    private Event read(NodeRequest request) {
        return new Event.NodesRead(
                request,
                map.map(own -> own.store().readForPeer(request.nodes())).orElse(Bytes.EMPTY));
    }

    private Event importNodes(Effect.ImportNodes step) throws IOException {
        return new Event.NodesImported(
                step.fetch(),
                store().importNodes(step.sequenceNumber(), step.root(), step.isFirst(), step.arrived(), step.room()));
    }

    /** Empty if the service has no map. */
    public Optional<MapStatistics> statistics() {
        return map.map(own -> own.store().statistics());
    }

    /** See {@link MapStore#releasedTrees}. */
    public int releasedTrees() {
        return map.map(own -> own.store().releasedTrees()).orElse(0);
    }

    /** Whether the map has met a fault, so that what the service has just returned or thrown means nothing. */
    boolean hasFault() {
        return map.isPresent() && !map.get().store().isUsable();
    }

    private MapStore store() throws IOException {
        return map.orElseThrow(MapRunner::needsMapService).store();
    }

    static IOException needsMapService() {
        return new IOException("the cluster's state has a map, but this replica's service is not a MapService:"
                + " start it with the service that wrote the state");
    }
}
