package dev.quorate.transport.client;

import dev.quorate.core.InvocationException;
import dev.quorate.core.MapChanges;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The futures of a client's watches, by ticket. For the client's event loop. */
final class OpenWatches {
    private final Map<Long, CompletableFuture<MapChanges>> futures = new TreeMap<>();

    void add(long ticket, CompletableFuture<MapChanges> future) {
        futures.put(ticket, future);
    }

    /** Removes a watch, and returns its future; empty if the ticket is not that of an open watch. */
    Optional<CompletableFuture<MapChanges>> take(long ticket) {
        return Optional.ofNullable(futures.remove(ticket));
    }

    List<Long> tickets() {
        return List.copyOf(futures.keySet());
    }

    void failAll(InvocationException why) {
        List<CompletableFuture<MapChanges>> all = List.copyOf(futures.values());
        futures.clear();
        all.forEach(future -> future.completeExceptionally(why));
    }
}
