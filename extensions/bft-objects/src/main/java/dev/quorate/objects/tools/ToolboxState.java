package dev.quorate.objects.tools;

import dev.quorate.core.ClientId;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredOrder;
import dev.quorate.objects.StoredSet;
import dev.quorate.objects.StoredValue;
import dev.quorate.objects.tools.Access.Grant;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** All that the Toolbox stores, and who may watch it. The names of the fields and records are part of the stored format. */
abstract class ToolboxState {
    /** No client has this number. It owns and pays for what comes from the earlier release. */
    static final int NOBODY = -1;

    /**
     * Defines an object.
     *
     * @param type empty if it has no values, or comes from the earlier release
     * @param isPinned whether it stays while it is empty
     */
    record Header(int count, String type, int owner, Optional<Restriction> restriction, boolean isPinned) {}

    /** @param charge what the owner pays for as long as the object exists */
    record Restriction(List<Grant> grants, Charge charge) {}

    /** Each client has one account for its data and one for its leases, so that a full queue can still be emptied. */
    record Account(int client, boolean isForLeases) {}

    record Usage(long entries, long bytes) {}

    /** What was charged for one entry, and is refunded when it goes. */
    record Charge(Account account, long bytes) {
        static final Charge NONE = new Charge(new Account(NOBODY, false), 0);
    }

    /** A map's value or a queue's item. A long one continues in {@link #parts}. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Content(String type, byte[] firstPart, long version, Charge charge) {}

    record PartKey(boolean isItem, long version, int index) {}

    record EntryKey(String map, String key) {
        /** The keys of a map from one on. */
        static Span<EntryKey> from(String map, String first) {
            return Span.between(new EntryKey(map, first), new EntryKey(map + '\0', ""));
        }
    }

    record Count(long value, Charge charge) {}

    /** An item, a place in the wait queue or a holder of an object. */
    record Slot(ObjectId id, long number) {
        static Span<Slot> after(ObjectId id, long number) {
            return Span.between(new Slot(id, number + 1), new Slot(id, Long.MAX_VALUE));
        }
    }

    record TicketKey(ObjectId id, int client, UUID ticket) {}

    /**
     * A request for a lease. It stays in the wait queue until it gets a fencing token.
     *
     * @param item the number of the item that it holds, or 0
     */
    record Ticket(String holder, long place, long fencing, long item, Instant until, Charge charge) {
        boolean isHeld() {
            return fencing > 0;
        }

        boolean has(long number) {
            return number == ToolboxCalls.ANY || number == fencing;
        }
    }

    record Expiry(ObjectId id, Instant until, long place) {}

    record Due(Instant at, ObjectId id) {}

    @StoredOrder
    final StoredMap<ObjectId, Header> headers = new StoredMap<>();

    final StoredMap<Account, Usage> usages = new StoredMap<>();
    /** The source of all versions, item numbers and fencing tokens. */
    final StoredValue<Long> lastNumber = new StoredValue<>();
    /** The earlier interfaces that have begun to move, and whether each has finished. */
    final StoredMap<String, Boolean> moved = new StoredMap<>();

    final StoredMap<EntryKey, Content> entries = new StoredMap<>(this::mayWatchEntries);
    final StoredMap<PartKey, byte[]> parts = new StoredMap<>();
    final StoredMap<String, Count> counters = new StoredMap<>();

    @StoredOrder
    final StoredMap<Slot, Content> items = new StoredMap<>();

    @StoredOrder
    final StoredSet<Slot> freeItems = new StoredSet<>();

    @StoredOrder
    final StoredSet<Slot> rejectedItems = new StoredSet<>();

    @StoredOrder
    final StoredMap<ObjectId, LineState> lines = new StoredMap<>(this::mayWatchLine);

    @StoredOrder
    final StoredMap<TicketKey, Ticket> tickets = new StoredMap<>(ToolboxState::mayWatchTicket);

    /** By place. */
    @StoredOrder
    final StoredMap<Slot, TicketKey> waiters = new StoredMap<>();

    /** By fencing token. */
    @StoredOrder
    final StoredMap<Slot, TicketKey> holders = new StoredMap<>(this::mayWatchHolders);

    /** The tickets of each object by their ends. */
    @StoredOrder
    final StoredMap<Expiry, TicketKey> expiries = new StoredMap<>();

    /** All objects by their {@link LineState#due}. */
    @StoredOrder
    final StoredSet<Due> dues = new StoredSet<>();

    abstract Catalog catalog();

    /** Exceeds every number of a cluster from whose backup this one was restored; 0 if it was not. */
    abstract long leastNumber();

    long nextNumber() {
        long next = Math.max(lastNumber.get().orElse(0L) + 1, leastNumber());
        lastNumber.set(next);
        return next;
    }

    /** For a loop that ends early. */
    @SuppressWarnings("StreamToIterable") // Each caller iterates once.
    static <T> Iterable<T> each(Stream<T> stream) {
        return stream::iterator;
    }

    private static <K> Optional<K> onlyKey(Span<K> span) {
        return span.from().filter(key -> span.equals(Span.key(key)));
    }

    private boolean mayWatchEntries(ClientId client, Span<EntryKey> span) {
        String map = span.from().map(EntryKey::map).orElse("");
        boolean endsInMap = span.to().filter(to -> to.map().equals(map)).isPresent()
                || (span.to().equals(EntryKey.from(map, "").to()) && !span.includesTo());
        return span.from().isPresent()
                && endsInMap
                && catalog().permits(client.value(), new ObjectId(ObjectId.Kind.MAP, map), Permission.READ);
    }

    private boolean mayWatchLine(ClientId client, Span<ObjectId> span) {
        return onlyKey(span)
                .filter(id -> catalog().permits(client.value(), id, Permission.ACQUIRE)
                        || catalog().permits(client.value(), id, Permission.READ))
                .isPresent();
    }

    private static boolean mayWatchTicket(ClientId client, Span<TicketKey> span) {
        return onlyKey(span).filter(key -> key.client() == client.value()).isPresent();
    }

    private boolean mayWatchHolders(ClientId client, Span<Slot> span) {
        return span.from()
                .map(Slot::id)
                .filter(id -> span.equals(Slot.after(id, 0)) && catalog().permits(client.value(), id, Permission.READ))
                .isPresent();
    }
}
