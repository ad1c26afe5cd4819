package dev.quorate.objects;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Losses;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.Version;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.table.Layout;
import dev.quorate.objects.table.PageRead;
import dev.quorate.objects.table.Values;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A client's view of a stored collection, for watching, reading and proving its entries. Immutable and thread-safe, so it can be
 * a constant in the interface:
 *
 * <pre>{@code
 * Entries<String, Long> BALANCES = Entries.ofMap(Accounts.class, "balances", String.class, Long.class);
 * }</pre>
 *
 * <p>Refer to a field by its stored name, which is its {@link KnownAs} if it has one. Values written by other versions are
 * converted by the same rules as results.
 */
public final class Entries<K, V> {
    private final Layout<K, V> layout;
    private final Type keyType;
    private final Type valueType;

    private Entries(Class<?> object, String field, Class<?> kind, Type key, Type value) {
        this.keyType = key;
        this.valueType = value;
        this.layout = new Layout<>(
                Names.of(object) + "." + field,
                kind,
                Codecs.of(key),
                Codecs.ofImmutable(value, Object.class, new Version(Version.NEWEST)));
    }

    /** Creates a view of a {@link StoredMap}. */
    public static <K, V> Entries<K, V> ofMap(Class<?> object, String field, Class<K> key, Class<V> value) {
        return new Entries<>(object, field, StoredMap.class, key, value);
    }

    /** Creates a view of a {@link StoredMap} whose values have a generic type. */
    public static <K, V> Entries<K, V> ofMap(Class<?> object, String field, Class<K> key, ValueType<V> value) {
        return new Entries<>(object, field, StoredMap.class, key, value.type());
    }

    /** Creates a view of a {@link StoredSet}, which maps each element to {@code true}. */
    public static <E> Entries<E, Boolean> ofSet(Class<?> object, String field, Class<E> element) {
        return new Entries<>(object, field, StoredSet.class, element, Boolean.class);
    }

    /** Creates a view of a {@link StoredQueue}, keyed by element number. */
    public static <E> Entries<Long, E> ofQueue(Class<?> object, String field, Class<E> element) {
        return new Entries<>(object, field, StoredQueue.class, Long.class, element);
    }

    /** Creates a view of a {@link StoredQueue} whose elements have a generic type, keyed by element number. */
    public static <E> Entries<Long, E> ofQueue(Class<?> object, String field, ValueType<E> element) {
        return new Entries<>(object, field, StoredQueue.class, Long.class, element.type());
    }

    /** Creates a view of the deadlines in {@link StoredTimers}. */
    public static <K> Entries<K, Instant> ofTimers(Class<?> object, String field, Class<K> key) {
        return new Entries<>(object, field, StoredTimers.class, key, Instant.class);
    }

    /** Creates a view of a {@link StoredValue}, under the key {@link StoredValue#KEY}. */
    public static <V> Entries<Long, V> ofValue(Class<?> object, String field, Class<V> value) {
        return new Entries<>(object, field, StoredValue.class, Long.class, value);
    }

    /** Creates a view of a {@link StoredValue} of a generic type. */
    public static <V> Entries<Long, V> ofValue(Class<?> object, String field, ValueType<V> value) {
        return new Entries<>(object, field, StoredValue.class, Long.class, value.type());
    }

    /**
     * Starts watching keys, if the collection's {@link WatchRule} allows it. The watch sees every call made after this method
     * returns, so start it before reading the current entries.
     *
     * @throws dev.quorate.core.InvocationException if the watch is refused, or the cluster does not answer
     */
    public Watch<K, V> watch(BftClient client, Span<K> span) throws InterruptedException {
        return Blocking.get(() -> watchAsync(client, span));
    }

    /** Starts {@linkplain #watch(BftClient, Span) watching keys} without blocking. */
    public CompletableFuture<Watch<K, V>> watchAsync(BftClient client, Span<K> span) {
        return client.watch(range(span)).thenApply(now -> watch(client, span, now.position()));
    }

    /** Resumes a watch at its {@link Watch#position}, possibly in another process. Returns immediately. */
    public Watch<K, V> watch(BftClient client, Span<K> span, SequenceNumber after) {
        return new Watch<>(client, new Values<>(layout), range(span), after);
    }

    /** Starts watching the keys with a prefix: see {@link #watch(BftClient, Span)}. */
    public Watch<K, V> watch(BftClient client, Prefix<K> prefix) throws InterruptedException {
        return Blocking.get(() -> watchAsync(client, prefix));
    }

    /** Starts watching the keys with a prefix, without blocking. */
    public CompletableFuture<Watch<K, V>> watchAsync(BftClient client, Prefix<K> prefix) {
        return client.watch(layout.range(prefix.bytes())).thenApply(now -> watch(client, prefix, now.position()));
    }

    /** Resumes the watch of a prefix at its {@link Watch#position}. Returns immediately. */
    public Watch<K, V> watch(BftClient client, Prefix<K> prefix, SequenceNumber after) {
        return new Watch<>(client, new Values<>(layout), layout.range(prefix.bytes()), after);
    }

    /**
     * A page of entries, in key order.
     *
     * @param <K> the type of the keys
     * @param <V> the type of the values
     * @param next the cursor for the next page; empty after the last one
     */
    public record Page<K, V>(List<Map.Entry<K, V>> entries, Optional<Bytes> next) {}

    /**
     * Reads one page of the entries in a span. This requires the limit {@code maxPageEntries} and permission to watch the same
     * keys. Each page is a separate call, whose future fails like that of {@link BftClient#read}.
     *
     * @param cursor {@link Bytes#EMPTY} for the first page, and then {@link Page#next}
     * @param limit at least 1. A page may have fewer entries, even if more follow
     */
    public CompletableFuture<Page<K, V>> read(BftClient client, Span<K> span, Bytes cursor, int limit) {
        return read(client, new PageRead(range(span), cursor, limit));
    }

    /** {@linkplain #read(BftClient, Span, Bytes, int) Reads one page} of the keys with a prefix. */
    public CompletableFuture<Page<K, V>> read(BftClient client, Prefix<K> prefix, Bytes cursor, int limit) {
        return read(client, new PageRead(layout.range(prefix.bytes()), cursor, limit));
    }

    private CompletableFuture<Page<K, V>> read(BftClient client, PageRead read) {
        Values<K, V> values = new Values<>(layout);
        return read.send(client)
                .thenCompose(reply -> values.fetch(client, reply.values())
                        .thenApply(declarations -> new Page<>(
                                reply.entries().stream()
                                        .map(entry -> Map.entry(
                                                layout.decodeKey(entry.key()),
                                                Losses.through(client, () -> values.decode(entry.value()))))
                                        .toList(),
                                reply.next())));
    }

    private KeyRange range(Span<K> span) {
        return new KeyRange(layout.start(span), Optional.of(layout.end(span)));
    }

    /**
     * Requests a proof of the entries in a span: a receipt for {@linkplain #read(BftClient, Span, Bytes, int) reading} their first page,
     * which needs the same limit and permission. It shows no other entry, and reflects every completed call. The future fails like
     * that of {@link BftClient#invoke}, and with {@code REFUSED} if the whole collection is empty.
     */
    public CompletableFuture<EntryProof> prove(BftClient client, Span<K> span) {
        return prove(client, new PageRead(range(span), Bytes.EMPTY, Integer.MAX_VALUE));
    }

    /**
     * Requests a proof of the entries in a span whose keys have the given prefix.
     *
     * @param span {@link Span#all}, {@link Span#after} the last key of the proof before, or one with both bounds inside the prefix
     * @throws IllegalArgumentException for any other span, which no {@link WatchRule} can judge
     */
    public CompletableFuture<EntryProof> prove(BftClient client, Prefix<K> prefix, Span<K> span) {
        KeyRange all = layout.range(prefix.bytes());
        Bytes end = layout.end(prefix.bytes(), span);
        KeyRange wanted = new KeyRange(layout.start(prefix.bytes(), span), Optional.of(end));
        if (wanted.equals(all) || layout.span(wanted.from(), end).isPresent()) {
            return prove(client, new PageRead(wanted, Bytes.EMPTY, Integer.MAX_VALUE));
        } else if (span.includesFrom() || !wanted.to().equals(all.to())) {
            throw new IllegalArgumentException(
                    "with a prefix, prove Span.all(), Span.after(key), or a span with both bounds inside the prefix");
        }
        return prove(client, new PageRead(all, layout.encodeKey(span.from().orElseThrow()), Integer.MAX_VALUE));
    }

    private CompletableFuture<EntryProof> prove(BftClient client, PageRead read) {
        return read.certify(client)
                .thenCompose(receipt -> new Values<>(layout)
                        .fetch(client, PageRead.Reply.decode(receipt.result()).values())
                        .thenApply(declarations -> new EntryProof(declarations, receipt)));
    }

    /**
     * Verifies a proof offline, and returns the proven entries.
     *
     * @throws InvalidProofException if it is forged or {@linkplain ClusterHistory doubtful}, or belongs to another cluster or collection
     */
    public ProvenValues<K, V> check(EntryProof proof, ClusterConfig cluster) throws InvalidProofException {
        return check(proof, ClusterHistory.of(cluster));
    }

    /** Verifies a proof against a history's trusted configuration, and applies the history's rule for old signatures. */
    public ProvenValues<K, V> check(EntryProof proof, ClusterHistory history) throws InvalidProofException {
        ProvenEntries proven = proof.check(history);
        if (!layout.holds(proven.query().from(), proven.query().to())) {
            throw new InvalidProofException(RejectionReason.MALFORMED, "the proof is not of " + layout.name());
        }
        Values<K, V> values = new Values<>(layout);
        proof.declarations().forEach(values::learn);
        return new ProvenValues<>(values, proven);
    }

    /** Returns the type of the collection's keys, for programs that discover it at run time. */
    public Type keyType() {
        return keyType;
    }

    /** Returns the type of the collection's values. */
    public Type valueType() {
        return valueType;
    }

    @Override
    public String toString() {
        return layout.declaration();
    }
}
