package dev.quorate.core.smr.policy.admission;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The turns that a primary has granted, and whose requests have not arrived. Those queue on its downlink, where the pool does not show
 * them and where they hold up the votes. A turn may stay unused, so it is forgotten after a fixed time.
 */
final class OpenTurns {
    private record Turn(RequestId request, long bytes, long sinceTick) {}

    private final long ticksToKeep;
    private final Map<ClientId, List<Turn>> turns = new TreeMap<>();
    private long tick;

    OpenTurns(long ticksToKeep) {
        this.ticksToKeep = ticksToKeep;
    }

    void add(RequestId request, long bytes) {
        turns.computeIfAbsent(request.client(), client -> new ArrayList<>()).add(new Turn(request, bytes, tick));
    }

    void close(Predicate<RequestId> hasArrived) {
        remove(turn -> hasArrived.test(turn.request()));
    }

    /** A status interval has passed. */
    void onTick() {
        tick++;
        remove(turn -> tick - turn.sinceTick() > ticksToKeep);
    }

    private void remove(Predicate<Turn> isOver) {
        turns.values().forEach(ofClient -> ofClient.removeIf(isOver));
        turns.values().removeIf(List::isEmpty);
    }

    long largest() {
        return turns.values().stream()
                .flatMap(List::stream)
                .mapToLong(Turn::bytes)
                .reduce(0, Math::max);
    }

    int countOf(ClientId client) {
        return turns.getOrDefault(client, List.of()).size();
    }

    long bytesOf(ClientId client) {
        return turns.getOrDefault(client, List.of()).stream()
                .mapToLong(Turn::bytes)
                .sum();
    }

    /** The bytes of all turns, of which each client's count only up to a limit. */
    long bytes(long mostOfEach) {
        return turns.keySet().stream()
                .mapToLong(client -> Math.min(mostOfEach, bytesOf(client)))
                .sum();
    }
}
