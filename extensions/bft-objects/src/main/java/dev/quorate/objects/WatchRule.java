package dev.quorate.objects;

import dev.quorate.core.ClientId;

/**
 * Says who may {@linkplain Entries#watch watch} which keys of a stored collection. A watcher sees values without calling a method, so
 * no check in a method applies to it. A rule may read the object's state, but not change it, and {@link Agreed} is not available.
 */
@FunctionalInterface
public interface WatchRule<K> {
    /**
     * Whether a client may watch these keys. If this method throws, the watch is refused.
     *
     * @param span chosen by the client, which may be hostile
     */
    boolean allows(ClientId client, Span<K> span);

    /** Every client may watch every key. */
    static <K> WatchRule<K> anyone() {
        return (client, span) -> true;
    }

    /** No client may watch. This is the default. */
    static <K> WatchRule<K> nobody() {
        return (client, span) -> false;
    }
}
