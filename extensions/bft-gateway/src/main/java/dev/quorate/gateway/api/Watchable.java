package dev.quorate.gateway.api;

import dev.quorate.core.BftClient;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Entries;
import dev.quorate.objects.Watch;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Entries that callers can watch, read and prove. The futures fail as those of {@link BftClient} do. */
@NullMarked
public interface Watchable<K, V> {
    /**
     * The keys that a caller has asked for: one key, those with a prefix, or a range. A proof may have both a prefix and {@code after}.
     *
     * @param prefix a key, or for a record an array of its first components
     * @param from inclusive
     * @param after exclusive
     * @param to exclusive
     */
    record Keys<K>(Optional<K> key, Optional<Object> prefix, Optional<K> from, Optional<K> after, Optional<K> to) {}

    /** What has changed up to a position. */
    record Told<K, V>(SequenceNumber position, Watch.Changes<K, V> changes) {}

    /** A key with its value. */
    record Entry<K, V>(K key, V value) {}

    /**
     * A proof with what it shows.
     *
     * @param complete whether it has all entries that were asked for
     * @param proof in its text form
     */
    record Proof<K, V>(long position, List<Entry<K, V>> entries, boolean complete, String proof) {}

    Type keyType();

    Type valueType();

    /** Whether its keys have prefixes. */
    boolean hasPrefixes();

    /** A position from which to watch. */
    CompletableFuture<SequenceNumber> now(BftClient client, Keys<K> keys);

    /** Each {@code get} waits for the changes after those of the one before. Cancelling its future ends the wait. */
    Supplier<CompletableFuture<Told<K, V>>> watch(BftClient client, Keys<K> keys, SequenceNumber after, Duration wait);

    CompletableFuture<Proof<K, V>> prove(BftClient client, Keys<K> keys);

    /**
     * Reads one page, with no more rights than a watch of these keys needs.
     *
     * @param cursor empty for the first page
     */
    CompletableFuture<Entries.Page<K, V>> read(BftClient client, Keys<K> keys, Bytes cursor, int limit);
}
