package dev.quorate.objects.tools.legacy;

import dev.quorate.objects.Agreed;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** The replicated object behind {@link Leases}. */
public final class LeaseBook implements Leases {
    private static final Duration LONGEST = Duration.ofDays(1);
    /** How long a client that waits keeps its place without asking again. */
    private static final Duration KEPT = Duration.ofSeconds(30);

    private static final Duration ASK_AGAIN = KEPT.dividedBy(3);
    /** How long a client may take to notice that its turn has come. After that its process is taken to be gone. */
    private static final Duration NOTICED = Duration.ofSeconds(3);

    /** A number in a pool. The numbers of all pools come from one sequence. */
    record Key(String pool, long number) implements Comparable<Key> {
        @Override
        public int compareTo(Key that) {
            int byPool = pool.compareTo(that.pool);
            return byPool == 0 ? Long.compare(number, that.number) : byPool;
        }
    }

    /** Only the client that asked may use its ticket. */
    record Request(UUID ticket, int client, Wish wish) {
        private boolean is(UUID other, int caller) {
            return ticket.equals(other) && client == caller;
        }
    }

    interface Asked {
        Request request();
    }

    record Waiting(Request request, Instant goneAt) implements Asked {}

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Item(long number, byte[] content) {}

    record Held(Request request, Instant until, Optional<Item> item) implements Asked {}

    private final SortedMap<Key, Waiting> line = new TreeMap<>();
    /** By their fencing tokens. */
    private final SortedMap<Key, Held> leases = new TreeMap<>();
    /** Items that nobody holds, in the order in which they were put. */
    private final SortedMap<Key, Item> items = new TreeMap<>();

    private final Agreed agreed;
    private final transient Successor successor;
    private long last;
    /** The pool that was brought up to date in turn. */
    private String swept = "";

    public LeaseBook(Agreed agreed, Successor successor) {
        this.successor = successor;
        this.agreed = agreed;
    }

    // --- what clients call

    @Override
    public Turn ask(String pool, UUID ticket, Wish wish) {
        successor.requireOpen();
        require(wish.count() > 0, "a count of " + wish.count() + " is not positive");
        require(wish.lease());
        settle(pool);
        if (find(leases, pool, ticket).isEmpty()) {
            Key place = find(line, pool, ticket).orElseGet(() -> next(pool));
            Request request = new Request(ticket, agreed.client().value(), wish);
            line.put(place, new Waiting(request, agreed.time().plus(KEPT)));
            settle(pool);
        }
        Optional<Key> held = find(leases, pool, ticket);
        if (held.isEmpty()) {
            int place = place(pool, ticket);
            return new Turn(0, new byte[0], place, place == 0 ? untilNextEnd(pool) : ASK_AGAIN);
        }
        byte[] item = leases.get(held.get()).item().map(Item::content).orElseGet(() -> new byte[0]);
        renew(held.get(), wish.lease());
        return new Turn(held.get().number(), item, 0, wish.lease());
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    private static void require(Duration lease) {
        require(
                lease.compareTo(Duration.ZERO) > 0 && lease.compareTo(LONGEST) <= 0,
                "a lease lasts up to " + LONGEST.toHours() + " hours, not " + lease);
    }

    /** The next in the wait queue asks when a lease may have expired, because a holder that is gone does not give it back. */
    private Duration untilNextEnd(String pool) {
        Duration earliest = ASK_AGAIN;
        for (Held each : of(leases, pool).values()) {
            Duration left = Duration.between(agreed.time(), each.until());
            earliest = left.compareTo(earliest) < 0 ? left : earliest;
        }
        return earliest;
    }

    @Override
    public int place(String pool, UUID ticket) {
        successor.requireOpen();
        int place = 0;
        for (Waiting each : of(line, pool).values()) {
            if (each.request().is(ticket, agreed.client().value())) {
                return place;
            }
            place++;
        }
        return -1;
    }

    @Override
    public boolean renew(String pool, UUID ticket, Duration lease) {
        successor.requireOpen();
        require(lease);
        settle(pool);
        Optional<Key> held = find(leases, pool, ticket);
        held.ifPresent(key -> renew(key, lease));
        return held.isPresent();
    }

    private void renew(Key key, Duration lease) {
        Instant until = agreed.time().plus(lease);
        leases.computeIfPresent(key, (same, held) -> new Held(held.request(), until, held.item()));
    }

    @Override
    public boolean release(String pool, UUID ticket, boolean isDone) {
        successor.requireOpen();
        settle(pool);
        Optional<Key> waiting = find(line, pool, ticket);
        waiting.ifPresent(key -> line.remove(key));
        Optional<Key> held = find(leases, pool, ticket);
        held.ifPresent(key -> end(key, isDone));
        settle(pool);
        return waiting.isPresent() || held.isPresent();
    }

    @Override
    public void put(String pool, byte[] item) {
        successor.requireOpen();
        Key key = next(pool);
        items.put(key, new Item(key.number(), item));
        settle(pool);
    }

    @Override
    public long items(String pool) {
        successor.requireOpen();
        return of(items, pool).size();
    }

    @Override
    public List<String> holders(String pool) {
        successor.requireOpen();
        settle(pool);
        return of(leases, pool).values().stream()
                .map(held -> held.request().wish().holder())
                .toList();
    }

    /** Places in the wait queue do not move: the clients that wait in them are refused from now on. */
    @Override
    public boolean move() {
        Step step = successor.begin(last);
        line.clear();
        step.drain(leases, this::move);
        step.drain(items, (key, item) -> {
            Item rest = new Item(item.number(), step.cutTail(true, item.number(), item.content()));
            if (step.isOver()) {
                return Optional.of(rest);
            }
            successor.item(key.pool(), rest.number(), rest.content());
            return Optional.empty();
        });
        return successor.end(Leases.class, leases.isEmpty() && items.isEmpty());
    }

    /** A held item moves with the other items, and finds its lease there. */
    private Optional<Held> move(Key key, Held held) {
        Request request = held.request();
        held.item().ifPresent(item -> items.put(new Key(key.pool(), item.number()), item));
        successor.lease(new Successor.Lease(
                key.pool(),
                request.client(),
                request.ticket(),
                request.wish(),
                key.number(),
                held.until(),
                held.item().map(Item::number).orElse(0L)));
        return Optional.empty();
    }

    // --- the rules

    /** Brings a pool up to date, and one more in turn, since nobody may ask for that one again. */
    private void settle(String pool) {
        swept = Stream.of(leases, line)
                .map(all -> all.tailMap(new Key(swept, Long.MAX_VALUE)))
                .filter(others -> !others.isEmpty())
                .map(others -> others.firstKey().pool())
                .min(Comparator.naturalOrder())
                .orElse("");
        update(swept);
        update(pool);
    }

    /** Ends what has expired, and gives leases to those whose turn it is. */
    private void update(String pool) {
        Instant now = agreed.time();
        List<Key> over = of(leases, pool).entrySet().stream()
                .filter(entry -> !entry.getValue().until().isAfter(now))
                .map(Map.Entry::getKey)
                .toList();
        over.forEach(key -> end(key, false));
        SortedMap<Key, Waiting> waiting = of(line, pool);
        waiting.values().removeIf(each -> !each.goneAt().isAfter(now));
        while (!waiting.isEmpty()) {
            int turns = turns(pool, waiting.get(waiting.firstKey()).request().wish());
            if (turns == 0) {
                return;
            }
            for (int i = 0; i < turns; i++) {
                grant(pool, waiting.remove(waiting.firstKey()).request());
            }
        }
    }

    /** How many of those in the wait queue get a lease together now: the first one decides. */
    private int turns(String pool, Wish first) {
        return switch (first.rule()) {
            case PERMITS -> of(leases, pool).size() < first.count() ? 1 : 0;
            case ITEMS -> of(items, pool).isEmpty() ? 0 : 1;
            case TOGETHER -> of(line, pool).size() < first.count() ? 0 : first.count();
        };
    }

    private void grant(String pool, Request request) {
        Duration lease = request.wish().lease();
        // Nobody waits for what clients get together, so these may take their time to notice it.
        boolean isWhole = request.wish().rule() == Rule.TOGETHER || lease.compareTo(NOTICED) < 0;
        Instant until = agreed.time().plus(isWhole ? lease : NOTICED);
        SortedMap<Key, Item> free = of(items, pool);
        Optional<Item> item = request.wish().rule() != Rule.ITEMS || free.isEmpty()
                ? Optional.empty()
                : Optional.of(items.remove(free.firstKey()));
        leases.put(next(pool), new Held(request, until, item));
    }

    /** An item that is not done goes back to its place. */
    private void end(Key key, boolean isDone) {
        Held ended = leases.remove(key);
        if (!isDone) {
            ended.item().ifPresent(item -> items.put(new Key(key.pool(), item.number()), item));
        }
    }

    private Key next(String pool) {
        last++;
        return new Key(pool, last);
    }

    private Optional<Key> find(SortedMap<Key, ? extends Asked> all, String pool, UUID ticket) {
        return of(all, pool).entrySet().stream()
                .filter(entry ->
                        entry.getValue().request().is(ticket, agreed.client().value()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static <V> SortedMap<Key, V> of(SortedMap<Key, V> all, String pool) {
        return all.subMap(new Key(pool, 0), new Key(pool, Long.MAX_VALUE));
    }
}
