package dev.quorate.core.smr.policy.link;

import dev.quorate.core.ReplicaId;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Decides which source is asked for which item, so that each item crosses the links about once. The caller verifies the answers.
 *
 * <ul>
 *   <li>A source owes an item until it answers, is disconnected, or a {@linkplain InTransit probe} proves the request lost.
 *   <li>A source gets more items, the lowest keys first, while it owes less than its {@linkplain DeliveryRate window}. It gets none while
 *       it owes one that is no longer wanted, or in the tick of a loss or refusal.
 *   <li>Until it delivers again, it gets the items that it was not asked for longest. So items that it lacks cannot starve the others.
 *   <li>The primary gets none while {@code f+1} others are delivering, because proposals need its uplink. If its channel has a queue,
 *       one other source of a similar speed is enough.
 *   <li>A source with nothing to do is asked for items that others owe, once it could have delivered them twice. That time depends on
 *       the idle source, so a Byzantine replica cannot prolong it by being slow.
 * </ul>
 *
 * <p>Bound: the caller limits the wanted items, and the items and bytes that one source owes.
 *
 * @param <K> names an item
 */
public final class Fetches<K extends Comparable<K>> {
    /** The size of an item that is assumed to be as large as the last answer. */
    public static final int UNKNOWN_SIZE = 0;

    private static final int MIN_WINDOW_BYTES = 128 << 10;
    private static final int FIRST_ANSWER_BYTES = 16 << 10;
    private static final long MIN_PATIENCE_TICKS = 2;
    private static final long MAX_PATIENCE_TICKS = 80;
    private static final long NEVER = -1;

    private static final class Item {
        private final int bytes;
        /** The tick at which each source was last asked for it. */
        private final Map<ReplicaId, Long> askedAt = new TreeMap<>();

        private Collection<ReplicaId> holders;

        /** The last request for it; null before the first. */
        private Request latest;

        private Item(int bytes) {
            this.bytes = bytes;
        }
    }

    private static final class Request {
        private final long sentAt;
        private final int bytes;

        /** Set at the next tick, so that quick answers need no probe. */
        private long mark = NEVER;

        /** How long the thinnest link needs for all that was owed at that tick. */
        private long floorTicks;

        private Request(long sentAt, int bytes) {
            this.sentAt = sentAt;
            this.bytes = bytes;
        }
    }

    private final class Source {
        private final ReplicaId id;
        private final Map<K, Request> owed = new TreeMap<>();
        private final DeliveryRate rate = new DeliveryRate();

        /** The tick of its last loss or refusal, unless it has delivered since. */
        private long failedAt = NEVER;

        private Source(ReplicaId id) {
            this.id = id;
        }

        private boolean mayBeAsked() {
            return owed.size() < maxItems
                    && !isExcluded.test(id)
                    && peers.isConnected().test(id);
        }

        private boolean hasRoom() {
            if (!mayBeAsked() || failedAt == tick || !items.keySet().containsAll(owed.keySet())) {
                return false;
            }
            long bytes = owed.values().stream().mapToLong(Fetches.this::sizeOf).sum();
            return bytes < Math.min(maxBytes, Math.max(MIN_WINDOW_BYTES, rate.windowBytes()));
        }

        /** Whether this source could have answered twice. If it has not delivered that much yet, the thinnest link counts. */
        private boolean findsOverdue(Request request) {
            boolean isMeasured = 2 * rate.windowBytes() >= request.bytes;
            long expected = Math.max(rate.latencyTicks(tick), isMeasured ? 0 : request.floorTicks);
            return tick - request.sentAt > Math.clamp(2 * expected, MIN_PATIENCE_TICKS, MAX_PATIENCE_TICKS);
        }

        private boolean isResponsive() {
            return failedAt == NEVER && owed.values().stream().noneMatch(this::findsOverdue);
        }

        private boolean isDelivering() {
            return owed.keySet().stream().anyMatch(items::containsKey) && isResponsive();
        }

        private boolean isPrimary() {
            return peers.isPrimary().test(id);
        }

        private boolean holds(K key) {
            return items.containsKey(key) && items.get(key).holders.contains(id);
        }
    }

    private final Sources peers;
    private final int maxItems;
    private final long maxBytes;
    private final Predicate<ReplicaId> isExcluded;
    private final BiConsumer<ReplicaId, K> sender;
    private final Map<ReplicaId, Source> sources = new LinkedHashMap<>();
    private final NavigableMap<K, Item> items = new TreeMap<>();

    /** The wanted items that no source owes. */
    private final NavigableSet<K> unassigned = new TreeSet<>();

    private int lastAnswerBytes = FIRST_ANSWER_BYTES;
    private long tick;

    /**
     * Creates a scheduler that wants nothing yet.
     *
     * @param maxItems how many items one source may owe
     * @param maxBytes the largest window
     * @param isExcluded whether a source must not be asked at present
     * @param sender sends the request for an item
     */
    public Fetches(
            Sources peers,
            int maxItems,
            long maxBytes,
            Predicate<ReplicaId> isExcluded,
            BiConsumer<ReplicaId, K> sender) {
        this.peers = peers;
        this.maxItems = maxItems;
        this.maxBytes = maxBytes;
        this.isExcluded = isExcluded;
        this.sender = sender;
        peers.all().forEach(id -> sources.put(id, new Source(id)));
    }

    // --- what is wanted

    /** Adds an item of about that size for the next {@link #ask}, or updates its holders. */
    public void want(K key, int bytes, Collection<ReplicaId> holders) {
        boolean isNew = !items.containsKey(key);
        items.computeIfAbsent(key, first -> new Item(bytes)).holders = holders;
        if (isNew) {
            reassign(key);
        }
    }

    /** The items that have not arrived; a view. */
    public NavigableSet<K> wanted() {
        return Collections.unmodifiableNavigableSet(items.navigableKeySet());
    }

    /** The item has arrived, or is not needed any more. Returns whether it was wanted. */
    public boolean remove(K key) {
        unassigned.remove(key);
        return items.remove(key) != null;
    }

    /** Nothing is wanted any more. Answers that are in flight still occupy their links. */
    public void clear() {
        items.clear();
        unassigned.clear();
    }

    // --- asking

    /** Sends the requests for which sources have room. */
    public void ask() {
        boolean hasAsked = true;
        while (hasAsked && !unassigned.isEmpty()) {
            hasAsked = assignNext();
        }
        if (!items.isEmpty()) {
            ranked(source -> source.owed.isEmpty() && source.hasRoom()).forEach(this::takeOverdue);
        }
    }

    /** Has so many holders owe a wanted item, whatever their windows. This is for items that are small or cannot wait. */
    public void askSeveral(K key, int copies) {
        ranked(source -> source.mayBeAsked() && source.holds(key) && !source.owed.containsKey(key)).stream()
                .limit(Math.max(0, copies - copiesOf(key)))
                .forEach(source -> send(source, key));
    }

    /** Requests an item from the primary, even if other replicas have already been asked. */
    public void askPrimary(K key) {
        ranked(source -> source.isPrimary() && source.mayBeAsked() && !source.owed.containsKey(key))
                .forEach(source -> send(source, key));
    }

    /** Sources that keep failing take turns, so a correct one is reached. */
    private List<Source> ranked(Predicate<Source> condition) {
        return sources.values().stream()
                .filter(condition)
                .sorted(Comparator.<Source>comparingLong(source -> source.failedAt)
                        .thenComparing(Source::isPrimary)
                        .thenComparingInt(source -> source.owed.size()))
                .toList();
    }

    private boolean assignNext() {
        for (Source source : ranked(source -> source.hasRoom() && !isSpared(source))) {
            Optional<K> next = nextFor(source);
            if (next.isPresent()) {
                send(source, next.get());
                return true;
            }
        }
        return false;
    }

    private Optional<K> nextFor(Source source) {
        if (source.failedAt == NEVER) {
            return unassigned.stream().filter(source::holds).findFirst();
        }
        return items.keySet().stream()
                .filter(key -> source.holds(key) && !source.owed.containsKey(key))
                .filter(key -> unassigned.contains(key) || isOverdue(key, source))
                .min(leastRecentlyAsked(source));
    }

    /** Requests to other sources count, too: earlier releases answer probes out of turn, so a lost item may still arrive. */
    private Comparator<K> leastRecentlyAsked(Source source) {
        return Comparator.comparing(
                items::get,
                Comparator.<Item>comparingLong(item -> item.askedAt.getOrDefault(source.id, NEVER))
                        .thenComparingLong(item -> item.latest == null ? NEVER : item.latest.sentAt));
    }

    private boolean isSpared(Source source) {
        if (!source.isPrimary()) {
            return false;
        }
        List<Source> delivering = ranked(other -> other != source && other.isDelivering());
        // On a full uplink, the proposals that queue behind an answer never make up that delay.
        long roundTrip = peers.roundTrip(source.id);
        return delivering.size() >= peers.weakQuorum()
                || (roundTrip > MIN_PATIENCE_TICKS
                        && delivering.stream()
                                .anyMatch(other -> other.rate.windowBytes() >= MIN_WINDOW_BYTES
                                        && other.rate.latencyTicks(tick) <= 2 * roundTrip));
    }

    private void takeOverdue(Source idle) {
        if (isSpared(idle)) {
            return;
        }
        NavigableSet<K> owed = new TreeSet<>();
        sources.values().forEach(source -> owed.addAll(source.owed.keySet()));
        for (K key : owed.stream()
                .filter(idle::holds)
                .sorted(leastRecentlyAsked(idle))
                .toList()) {
            if (isOverdue(key, idle) && idle.hasRoom()) {
                send(idle, key);
            }
        }
    }

    /** One of {@code f+1} sources is correct, so a further copy helps only if links are broken. */
    private boolean isOverdue(K key, Source idle) {
        Request latest = items.get(key).latest;
        return latest == null
                || (idle.findsOverdue(latest)
                        && (copiesOf(key) < peers.weakQuorum() || tick - latest.sentAt > MAX_PATIENCE_TICKS));
    }

    private void send(Source source, K key) {
        Item item = items.get(key);
        item.latest = new Request(tick, item.bytes);
        item.askedAt.put(source.id, tick);
        source.owed.put(key, item.latest);
        unassigned.remove(key);
        sender.accept(source.id, key);
    }

    private long sizeOf(Request request) {
        return request.bytes == UNKNOWN_SIZE ? lastAnswerBytes : request.bytes;
    }

    private long copiesOf(K key) {
        return sources.values().stream()
                .filter(source -> source.owed.containsKey(key))
                .count();
    }

    private void reassign(K key) {
        if (items.containsKey(key) && copiesOf(key) == 0) {
            unassigned.add(key);
        }
    }

    // --- answers

    /**
     * A source has answered. The item stays wanted until it is {@linkplain #remove removed}. Returns whether the source owed it.
     *
     * @param bytes 0 for a refusal
     */
    public boolean onAnswer(ReplicaId from, K key, int bytes) {
        Source source = sources.get(from);
        Request request = source == null ? null : source.owed.remove(key);
        if (request == null) {
            return false;
        }
        source.failedAt = bytes == 0 ? tick : NEVER;
        if (bytes > 0) {
            lastAnswerBytes = bytes;
            source.rate.onDelivered(sizeOf(request), tick - request.sentAt, tick);
        }
        reassign(key);
        return true;
    }

    /** Nothing more is expected of a source, so others get its items. */
    public void takeBack(ReplicaId from) {
        Optional.ofNullable(sources.get(from)).ifPresent(source -> dropIf(source, request -> true));
    }

    /** Whether a source's last request was neither lost nor refused, and it owes nothing for unusually long. */
    public boolean isResponsive(ReplicaId source) {
        return sources.get(source).isResponsive();
    }

    /** A status interval has passed: lost requests are freed for the next {@link #ask}. */
    public void onTick() {
        tick++;
        long owedBytes = 0;
        for (Source source : sources.values()) {
            source.rate.expire(tick);
            dropIf(source, request -> isLost(source.id, request));
            for (Request request : source.owed.values()) {
                owedBytes += request.bytes;
            }
        }
        for (Source source : sources.values()) {
            for (Request request : source.owed.values()) {
                if (request.mark == NEVER) {
                    request.mark = peers.inTransit().mark(source.id);
                    request.floorTicks = owedBytes / peers.floorPerTick();
                }
            }
        }
    }

    private boolean isLost(ReplicaId source, Request request) {
        // Otherwise a silent source would be probed for ever.
        boolean isAbandoned = items.isEmpty() && tick - request.sentAt > MAX_PATIENCE_TICKS;
        return isAbandoned
                || !peers.isConnected().test(source)
                || (request.mark != NEVER && peers.inTransit().hasPassed(source, request.mark));
    }

    private void dropIf(Source source, Predicate<Request> condition) {
        for (K key : List.copyOf(source.owed.keySet())) {
            if (condition.test(source.owed.get(key))) {
                source.owed.remove(key);
                source.failedAt = tick;
                reassign(key);
            }
        }
    }
}
