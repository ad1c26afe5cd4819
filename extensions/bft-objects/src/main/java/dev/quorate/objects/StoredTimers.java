package dev.quorate.objects;

import dev.quorate.core.ClientId;
import dev.quorate.objects.table.Table;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keyed timers, whose handler the replicas run at each deadline without a client's call. Declare it as a final field of a
 * replicated object:
 *
 * <pre>{@code
 * private final StoredTimers<Long> deadlines = new StoredTimers<>(this::close);
 * }</pre>
 *
 * <p>A timer stays set until its handler returns or it is cancelled, and never fires before its deadline. It may be late, so a method must still compare the agreed time with a
 * deadline that it enforces. Keys follow the rules of a {@link StoredMap}.
 */
public final class StoredTimers<K> extends StoredCollection<K, Instant> {
    /** The client on whose behalf a timer runs if a migration set it. Do not assign this id to a real client. */
    public static final ClientId MIGRATION = new ClientId(Integer.MAX_VALUE);

    /** The action to run at a deadline. */
    @FunctionalInterface
    public interface Handler<K> {
        /**
         * Handles a due timer, like a call from the client that last set it, but without consulting {@link Guarded}. The timer
         * has already been removed, and may be set again. If this method throws, its changes are rolled back, and the timer is
         * retried after a delay that doubles from one second to ten minutes. To give up, catch the exception.
         */
        void fire(K key) throws Exception;
    }

    private final Handler<? super K> handler;

    /** Creates timers that no client may watch. */
    public StoredTimers(Handler<? super K> handler) {
        this(handler, WatchRule.nobody());
    }

    public StoredTimers(Handler<? super K> handler, WatchRule<K> rule) {
        super(rule);
        this.handler = Objects.requireNonNull(handler, "handler");
    }

    /**
     * Sets or reschedules the timer of a key. A timer in the past fires as soon as possible. If an argument is null, the call is
     * refused.
     */
    public void set(K key, Instant deadline) {
        Table<K, Instant> table = table();
        if (table.dropsWrite()) {
            return;
        } else if (deadline == null) {
            throw new UnfitException(this + ": a deadline is null: cancel the timer instead");
        }
        table.tables().timers().set(table, key, deadline);
    }

    /** Cancels the timer of a key. Returns whether there was one. */
    public boolean cancel(K key) {
        return table().tables().timers().cancel(table(), key);
    }

    /**
     * Returns the deadline of a key, or empty if its timer is not pending. This is the deadline that was set, even between retries, unless
     * a full journal postponed it below feature level 5.
     */
    public Optional<Instant> deadline(K key) {
        return table().get(key);
    }

    /** Returns the number of pending timers. Takes constant time. */
    public long size() {
        return table().size();
    }

    /** Returns the timers in a span, in key order: see {@link StoredMap#entries}. */
    public Stream<Map.Entry<K, Instant>> entries(Span<K> span) {
        return table().entries(span);
    }

    Handler<? super K> handler() {
        return handler;
    }
}
