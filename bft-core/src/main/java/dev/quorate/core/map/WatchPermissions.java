package dev.quorate.core.map;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Watch;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Knows how long a client has had its permission to watch a range. A watcher sees a change only if the rule allowed that at the
 * end of the change's batch. Old states are gone, so one of two facts has to show it:
 *
 * <ul>
 *   <li>Nothing that the rule reads has changed since.
 *   <li>The watch was known then, and the rule has allowed it after each batch that changed its range.
 * </ul>
 *
 * <p>Bounds: {@value #MAX_KNOWN} watches are known, each for {@value Watch#HELD_MILLIS} ms after its last answer, and only while its
 * client {@linkplain RuleTimes has time} for the rule. Forgetting one can only cause a gap. For the service's thread.
 */
final class WatchPermissions {
    static final int MAX_KNOWN = 4096;
    private static final long KNOWN_NANOS = Duration.ofMillis(Watch.HELD_MILLIS).toNanos();

    /** More reads count as one of the whole map, because each takes a pass over the history. */
    private static final int MAX_READS = 64;

    /** The service's rule. It notes what it reads, and throws if it refuses. */
    interface Rule {
        void require(ClientId client, KeyRange range, Inputs inputs) throws OperationRefusedException;
    }

    /** What a rule has read. */
    static final class Inputs {
        /** Both ends are included. */
        private final List<Map.Entry<Bytes, Optional<Bytes>>> keys = new ArrayList<>();

        /** When the fields that it may have read changed last; null if it can read none. */
        SequenceNumber fieldsChangedAt;

        void onRead(Bytes first, Optional<Bytes> last) {
            if (keys.size() < MAX_READS) {
                keys.add(Map.entry(first, last));
            } else {
                keys.set(0, Map.entry(Bytes.EMPTY, Optional.empty()));
            }
        }
    }

    private record Watcher(ClientId client, KeyRange range) {}

    /** The rule has allowed every change after {@code since}. */
    private record Known(SequenceNumber since, long answeredNanos) {}

    private final Rule rule;
    private final ChangeHistory history;
    private final RuleTimes times = new RuleTimes();
    private LongSupplier clock = () -> 0;

    /** The most recently answered watch is last. */
    private final Map<Watcher, Known> known = new LinkedHashMap<>();

    /** When the library last wrote a key with this first byte, which the history does not show. */
    private final NavigableMap<Integer, SequenceNumber> unwatchedWrites = new TreeMap<>();

    WatchPermissions(Rule rule, ChangeHistory history) {
        this.rule = rule;
        this.history = history;
    }

    void useClock(LongSupplier nanoTime) {
        clock = nanoTime;
    }

    boolean hasTime(ClientId client) {
        return times.hasTime(client, clock.getAsLong());
    }

    private void ask(Watcher watcher, Inputs inputs) throws OperationRefusedException {
        long began = clock.getAsLong();
        try {
            rule.require(watcher.client(), watcher.range(), inputs);
        } finally {
            times.charge(watcher.client(), began, clock.getAsLong());
        }
    }

    /** Throws unless the client may watch now. Returns a test of whether it may see the changes from a position on. */
    Predicate<SequenceNumber> require(ClientId client, KeyRange range, SequenceNumber executed)
            throws OperationRefusedException {
        Inputs inputs = new Inputs();
        Watcher watcher = new Watcher(client, range);
        ask(watcher, inputs);
        Known earlier = known.remove(watcher);
        SequenceNumber since = earlier == null ? executed : earlier.since();
        if (!inputs.keys.isEmpty() || inputs.fieldsChangedAt != null) {
            known.put(watcher, new Known(since, clock.getAsLong()));
            if (known.size() > MAX_KNOWN) {
                forgetOneOfTheGreediest();
            }
        }
        return first -> first.isAfter(since)
                || ((inputs.fieldsChangedAt == null || first.isAfter(inputs.fieldsChangedAt))
                        && inputs.keys.stream().noneMatch(read -> hasChanged(read.getKey(), read.getValue(), first)));
    }

    private boolean hasChanged(Bytes first, Optional<Bytes> last, SequenceNumber from) {
        return history.hasChange(first, last, from)
                || unwatchedWrites.tailMap(firstByte(first), true).entrySet().stream()
                        .anyMatch(write -> write.getKey()
                                        <= last.map(WatchPermissions::firstByte).orElse(0xff)
                                && !from.isAfter(write.getValue()));
    }

    static int firstByte(Bytes key) {
        return key.isEmpty() ? 0 : Byte.toUnsignedInt(key.at(0));
    }

    void onUnwatchedWrites(SequenceNumber at, BitSet firstBytes) {
        if (!firstBytes.isEmpty()) {
            firstBytes.stream().forEach(first -> unwatchedWrites.put(first, at));
        }
    }

    /** Forgets the oldest watch of the client that has the most, so that one client cannot displace another's watches. */
    private void forgetOneOfTheGreediest() {
        Map<ClientId, Integer> counts = new TreeMap<>();
        known.keySet().forEach(watcher -> counts.merge(watcher.client(), 1, Integer::sum));
        ClientId greediest =
                Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
        known.keySet().stream()
                .filter(watcher -> watcher.client().equals(greediest))
                .findFirst()
                .ifPresent(known::remove);
    }

    /** Asks the rule about the known watches whose ranges the last batch has changed. */
    void afterBatch(ChangedKeys changed) {
        if (known.isEmpty() || changed.equals(ChangedKeys.NONE)) {
            return;
        }
        long now = clock.getAsLong();
        known.values().removeIf(watch -> now - watch.answeredNanos() > KNOWN_NANOS);
        Predicate<KeyRange> isChanged = changed.index();
        List<Watcher> newestFirst = new ArrayList<>(known.keySet()).reversed();
        for (Watcher watcher : newestFirst) {
            if (isChanged.test(watcher.range()) && !(hasTime(watcher.client()) && allows(watcher))) {
                known.remove(watcher);
            }
        }
    }

    private boolean allows(Watcher watcher) {
        try {
            ask(watcher, new Inputs());
            return true;
        } catch (OperationRefusedException e) {
            return false;
        }
    }

    /** The map was replaced, so the rule has missed batches. */
    void forgetAll() {
        known.clear();
    }
}
