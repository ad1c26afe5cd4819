package dev.quorate.objects;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.objects.codec.Losses;
import dev.quorate.objects.table.Values;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reports changes to a range of keys in a stored collection, in order. Each report is confirmed by f+1 replicas. A watch holds no
 * resources at the replicas between calls to {@link #next}, so it need not be closed. Not thread-safe.
 */
public final class Watch<K, V> {
    /**
     * A key was set or removed.
     *
     * @param <K> the type of the keys
     * @param <V> the type of the values
     * @param value empty if the key was removed
     */
    public record Change<K, V>(K key, Optional<V> value) {}

    /**
     * The changes since the last call.
     *
     * @param <K> the type of the keys
     * @param <V> the type of the values
     * @param hasGap whether changes may be missing, because the replicas no longer remember them. If so, read the keys again
     */
    public record Changes<K, V>(List<Change<K, V>> changes, boolean hasGap) {}

    private final BftClient client;
    private final Values<K, V> values;
    private final KeyRange range;
    private volatile SequenceNumber position;

    Watch(BftClient client, Values<K, V> values, KeyRange range, SequenceNumber position) {
        this.client = client;
        this.values = values;
        this.range = range;
        this.position = position;
    }

    /**
     * Waits up to {@code wait} for changes, and returns an empty result if there were none. It is safe to retry after an
     * exception: no change is lost.
     *
     * @throws InvocationException if the watch is refused, or the client is closed
     */
    public Changes<K, V> next(Duration wait) throws InterruptedException {
        return accept(Blocking.get(() -> ask(wait)));
    }

    /**
     * Waits for changes without blocking. Let the future complete before the next call. Cancelling it ends the wait, but may skip
     * changes: to continue, resume at the {@link #position} from before this call.
     */
    public CompletableFuture<Changes<K, V>> nextAsync(Duration wait) {
        CompletableFuture<MapChanges> told = ask(wait);
        return cancelling(told, told.thenApply(this::accept));
    }

    private CompletableFuture<MapChanges> ask(Duration wait) {
        CompletableFuture<MapChanges> asked = client.watch(range, position, wait);
        return cancelling(
                asked,
                asked.thenCompose(told -> values.fetch(
                                client,
                                told.changes().stream()
                                        .flatMap(change -> change.value().stream())
                                        .toList())
                        .thenApply(declarations -> told)));
    }

    /** Returns {@code derived}, whose cancellation now reaches its source. */
    private static <T> CompletableFuture<T> cancelling(CompletableFuture<?> source, CompletableFuture<T> derived) {
        var _ = derived.whenComplete((result, failure) -> source.cancel(false));
        return derived;
    }

    private Changes<K, V> accept(MapChanges told) {
        List<Change<K, V>> changes = told.changes().stream()
                .map(change -> new Change<>(
                        values.layout().decodeKey(change.key()),
                        change.value().map(value -> Losses.through(client, () -> values.decode(value)))))
                .toList();
        position = told.position();
        return new Changes<>(changes, told.hasGap());
    }

    /**
     * Returns the position up to which all changes have been reported. Keep it to {@linkplain Entries#watch(BftClient, Span,
     * SequenceNumber) resume} later.
     */
    public SequenceNumber position() {
        return position;
    }
}
