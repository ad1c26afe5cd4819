package dev.quorate.core.timer;

import dev.quorate.core.ClientId;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Remembers where each client's due timers lie among the entries that {@link MapTimers} orders by deadline, so that a backlog is not scanned
 * again for each batch. Answers depend only on the map: a remembered range may have become empty, but every scanned timer lies in one.
 */
final class DueIndex {
    /** A range spans at most this many consecutive timers of other clients. That bounds both a search and the number of ranges. */
    private static final int LONGEST_GAP = 1024;

    private static final class Ranges {
        /** Disjoint, and both ends are included. */
        private final NavigableMap<Bytes, Bytes> lastByFirst = new TreeMap<>();

        /** The value of {@link DueIndex#scanned} at the client's last timer. */
        private long seenAt;
    }

    private final Map<ClientId, Ranges> byClient = new TreeMap<>();

    /** The clients that {@link #filter} has not rejected yet, by the starts of their first ranges. */
    private final Queue<ClientId> candidates = new PriorityQueue<>(Comparator.comparing(this::startOf));

    /**
     * The last search's predicate; null if the candidates are out of date. {@link TimerSource#earliestDue} requires a predicate to keep
     * rejecting a client, so a search with the same one can resume. Any other predicate starts over, which only costs time.
     */
    private Predicate<ClientId> filter;

    private Bytes unscanned;
    private long scanned;

    /** @param from precedes the keys of all timers */
    DueIndex(Bytes from) {
        unscanned = from;
    }

    static ClientId ownerIn(Bytes value) {
        return new ClientId(value.last(Integer.BYTES).unsafeBuffer().getInt());
    }

    private static List<ClientId> clientsOf(StateMap.Entry timer) {
        return List.of(
                ownerIn(timer.value()),
                new ClientId(timer.value().unsafeBuffer().getInt()));
    }

    /** A timer is being written under this key. The write may still be undone. */
    void onPut(Bytes key) {
        if (key.compareTo(unscanned) < 0) {
            unscanned = key;
        }
    }

    /** The first timer of these clients before {@code end}, which never decreases. Only between transactions. */
    Optional<StateMap.Entry> first(StateMap state, Bytes end, Predicate<ClientId> clients) {
        for (StateMap.Entry timer : state.range(unscanned, Optional.of(end))) {
            clientsOf(timer).forEach(client -> add(client, timer.key()));
            scanned++;
            filter = null;
        }
        unscanned = end;
        if (!clients.equals(filter)) {
            filter = clients;
            candidates.clear();
            candidates.addAll(byClient.keySet());
        }
        while (!candidates.isEmpty()) {
            ClientId client = candidates.remove();
            if (clients.test(client)) {
                Bytes start = startOf(client);
                Optional<StateMap.Entry> found = trimFirstRange(state, client);
                if (byClient.containsKey(client)) {
                    candidates.add(client);
                }
                if (found.isPresent() && found.get().key().equals(start)) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private Bytes startOf(ClientId client) {
        return byClient.get(client).lastByFirst.firstKey();
    }

    private void add(ClientId client, Bytes key) {
        Ranges own = byClient.computeIfAbsent(client, any -> new Ranges());
        Map.Entry<Bytes, Bytes> before = own.lastByFirst.floorEntry(key);
        if (before == null || before.getValue().compareTo(key) < 0) {
            boolean isNear = before != null && scanned - own.seenAt <= LONGEST_GAP;
            own.lastByFirst.put(isNear ? before.getKey() : key, key);
        }
        own.seenAt = scanned;
    }

    /** Lets a client's first range begin with its first timer, and returns that timer. Drops a range that has none. */
    private Optional<StateMap.Entry> trimFirstRange(StateMap state, ClientId client) {
        NavigableMap<Bytes, Bytes> ranges = byClient.get(client).lastByFirst;
        Map.Entry<Bytes, Bytes> range = ranges.pollFirstEntry();
        for (StateMap.Entry timer : state.range(range.getKey(), Optional.empty())) {
            if (timer.key().compareTo(range.getValue()) > 0) {
                break;
            } else if (clientsOf(timer).contains(client)) {
                ranges.put(timer.key(), range.getValue());
                return Optional.of(timer);
            }
        }
        if (ranges.isEmpty()) {
            byClient.remove(client);
        }
        return Optional.empty();
    }
}
