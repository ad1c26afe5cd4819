package dev.quorate.objects.journal.store;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Operation;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.JournalRules;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The journal in a service's map, for the time of one transaction. Numbers are big-endian, and their sizes are in parentheses.
 *
 * <pre>
 * 5, 0, id (8)                 the shared part of {@link EntryBytes}. The id begins its SHA-256
 * 5, 1, number (8), piece (8)  an id and the own part, in pieces that fit into a value
 * 5, 2                         the first number, the next one, the last entry's service version, a time that no entry precedes (8 each);
 *                              from level 6 on, the {@link Chain}
 * 5, 3, client (8)             what the client's entries weigh (8)
 * </pre>
 */
public final class JournalStore {
    /** The refusal of a client without space. It is a replicated result, and clients recognize it by its text. */
    public static final String FULL =
            "This client's share of the journal has no room for the call, so the call has not run. Wait until old entries expire, or raise the limit journalMib";

    /** {@link #FULL} below level 8, and in the outcomes and receipts from that time. */
    public static final String EARLIER_FULL =
            "This client's share of the journal has no room for the call, so the call has not run. Wait until old entries expire, or raise bytesPerClient in a new service version";

    static final byte PREFIX = 5;

    /** Where the journal lies in the map. */
    public static final KeyRange KEYS = KeyRange.withPrefix(Bytes.wrap(new byte[] {PREFIX}));

    static final byte SHARED = 0;
    static final byte ENTRY = 1;
    private static final Bytes TOTALS = Bytes.wrap(new byte[] {PREFIX, 2});
    private static final byte USE = 3;

    /** About what the map takes for an entry, beside the entry's own part. */
    private static final int OVERHEAD_BYTES = 32;

    /** More than a call adds, so that a backlog of expired entries shrinks. */
    private static final int EXPIRED_FOR_EACH_ENTRY = 4;

    /** The weight that an operation without space purges beyond its own size. Below level 7, every operation does. */
    private static final int EXPIRED_BYTES = 32 << 10;

    /**
     * What was called.
     *
     * @param method a name that the service has chosen. Like {@code head}, it is stored once, and for ever
     * @param head the service's own description of the method; empty if the bytes were not read
     * @param rest the arguments, or all of the unread bytes
     */
    public record Subject(String method, Bytes head, Bytes rest) {}

    /** The parts of {@link CallInputs} that only the recorder knows. */
    public record Circumstances(boolean isOverruled, Optional<Digest> receipt) {}

    private final StateMap map;
    private long first;
    private long next;
    private long version;
    private long oldestMillis;

    /** Null until an entry is added at level 6. */
    private Chain chain;

    public JournalStore(StateMap map) {
        this.map = map;
        map.get(TOTALS).map(Bytes::unsafeBuffer).ifPresent(in -> {
            first = in.getLong();
            next = in.getLong();
            version = in.getLong();
            oldestMillis = in.getLong();
            chain = in.hasRemaining() ? new Chain(in) : null;
        });
    }

    /** The service version of the last entry; empty if the map has never held one. */
    public Optional<Integer> lastVersion() {
        return next > 0 ? Optional.of((int) version) : Optional.empty();
    }

    /** Whether an operation fits beside its client's entries. Timers have a second share, so that a client's calls do not slow them down. */
    public static boolean hasRoom(StateMap map, Operation operation, JournalRules rules) {
        long needed = used(map, operation.client()) + operation.bytes().length();
        return (operation.isTimer() ? needed / 2 : needed) <= rules.bytesPerClient();
    }

    /**
     * Whether an operation without space may go on after {@link #expire}, because its client's expired entries may wait behind
     * those of others. A call may use the second share for that. A timer removes more than it adds.
     */
    public boolean mayOverdraw(Operation operation, JournalRules rules) {
        long needed = used(map, operation.client()) + operation.bytes().length();
        return mayHaveExpired(operation, rules) && (operation.isTimer() || needed / 2 <= rules.bytesPerClient());
    }

    private boolean mayHaveExpired(Operation now, JournalRules rules) {
        return first < next
                && oldestMillis < now.time().toEpochMilli() - rules.keptFor().toMillis();
    }

    /** What the entries of a client weigh. */
    public static long used(StateMap map, ClientId client) {
        return map.get(key(USE, client.value()))
                .map(used -> used.unsafeBuffer().getLong())
                .orElse(0L);
    }

    private void charge(ClientId client, long bytes) {
        map.put(key(USE, client.value()), longs(used(map, client) + bytes));
    }

    /** Adds an entry, whether or not there is space. */
    public void append(Operation operation, EntryBytes plain, Circumstances call, JournalRules rules) {
        if (chain == null && operation.rules().has(Versions.Feature.CHAINED_JOURNAL)) {
            chain = new Chain(next, oldestMillis);
        }
        boolean purgesFew = operation.rules().has(Versions.Feature.SMALL_PURGES);
        removeExpired(operation, rules, purgesFew ? EXPIRED_FOR_EACH_ENTRY : Integer.MAX_VALUE);
        Digest ofShared = Digest.sha256(plain.shared());
        EntryBytes entry = plain;
        if (chain != null) {
            entry = plain.chained(chain.lastLink(), inputs(operation, call).encode());
            chain.add(next, operation.time(), entry.digest(ofShared));
        }
        put(next, ofShared.toBytes().unsafeBuffer().getLong(), entry);
        charge(operation.client(), weight(next++, entry));
        version = operation.serviceVersion();
        putTotals();
    }

    private CallInputs inputs(Operation operation, Circumstances call) {
        Digest seed = operation.seed();
        return new CallInputs(
                chain.nextSalt(seed),
                seed.toBytes().unsafeBuffer().getLong(),
                operation.index(),
                call.isOverruled(),
                operation.isTimer() && !call.isOverruled() && operation.rules().has(Versions.Feature.RETRIED_TIMERS),
                call.receipt(),
                operation.prediction());
    }

    public JournalHead head() {
        Chain known = chain == null ? new Chain(next, oldestMillis) : chain;
        return new JournalHead(first, next, Instant.ofEpochMilli(known.expiredMillis), known.lastLink());
    }

    boolean isChained(long number) {
        return chain != null && number >= chain.origin;
    }

    /** Removes some of the expired entries, the oldest first, for a call that finds no space. */
    public void expire(Operation now, JournalRules rules) {
        removeExpired(now, rules, Integer.MAX_VALUE);
        putTotals();
    }

    private void removeExpired(Operation now, JournalRules rules, int mostEntries) {
        long bytesLeft = (long) EXPIRED_BYTES + now.bytes().length();
        for (int left = mostEntries; left > 0 && bytesLeft > 0 && mayHaveExpired(now, rules); left--) {
            List<StateMap.Entry> pieces = pieces(first);
            EntryBytes bytes = join(pieces);
            JournalEntry oldest = bytes.decode(first).content();
            oldestMillis = oldest.time().toEpochMilli();
            if (mayHaveExpired(now, rules)) {
                long weight = weight(first++, bytes);
                pieces.forEach(piece -> map.delete(piece.key()));
                charge(oldest.client(), -weight);
                bytesLeft -= weight;
                if (chain != null) {
                    chain.expiredMillis = oldestMillis;
                }
            }
        }
    }

    /** The chain's fixed bytes are free, so that raising the level fills no client's quota. */
    private long weight(long number, EntryBytes entry) {
        return (long) OVERHEAD_BYTES
                + entry.own().length()
                - (isChained(number) ? Digest.LENGTH + CallInputs.FIXED_BYTES : 0);
    }

    private void put(long number, long id, EntryBytes entry) {
        if (map.get(key(SHARED, id)).isEmpty()) {
            map.put(key(SHARED, id), entry.shared());
        }
        ByteBuffer rest = EntryBytes.join(longs(id), entry.own()).unsafeBuffer();
        for (int piece = 0; rest.hasRemaining(); piece++) {
            map.put(
                    EntryBytes.join(key(ENTRY, number), longs(piece)),
                    Bytes.read(rest, Math.min(rest.remaining(), StateMap.MAX_VALUE_BYTES)));
        }
    }

    EntryBytes get(long number) {
        return join(pieces(number));
    }

    private EntryBytes join(List<StateMap.Entry> pieces) {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        pieces.forEach(piece -> whole.writeBytes(piece.value().unsafeArray()));
        ByteBuffer in = ByteBuffer.wrap(whole.toByteArray());
        return new EntryBytes(map.get(key(SHARED, in.getLong())).orElseThrow(), Bytes.read(in, in.remaining()));
    }

    private List<StateMap.Entry> pieces(long number) {
        List<StateMap.Entry> pieces = new ArrayList<>();
        map.withPrefix(key(ENTRY, number)).forEach(pieces::add);
        return pieces;
    }

    private void putTotals() {
        map.put(
                TOTALS,
                EntryBytes.join(
                        longs(first, next, version, oldestMillis), chain == null ? Bytes.EMPTY : chain.encode()));
    }

    long first() {
        return first;
    }

    long next() {
        return next;
    }

    private static Bytes key(byte kind, long number) {
        return Bytes.wrap(ByteBuffer.allocate(2 + Long.BYTES)
                .put(PREFIX)
                .put(kind)
                .putLong(number)
                .array());
    }

    static Bytes longs(long... values) {
        ByteBuffer out = ByteBuffer.allocate(values.length * Long.BYTES);
        out.asLongBuffer().put(values);
        return Bytes.wrap(out.array());
    }
}
