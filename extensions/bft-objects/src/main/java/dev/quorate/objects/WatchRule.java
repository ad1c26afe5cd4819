package dev.quorate.objects;

import dev.quorate.core.ClientId;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides who may {@linkplain Entries#watch watch} which keys of a stored collection. A watcher sees values without calling a
 * method, so no check in a method applies to it. A rule may read the object's state. Its changes to plain fields are rolled back
 * before anything else sees them. It cannot write to stored collections, and {@link Agreed} is not available. A watcher
 * gets a gap instead of changes that the rule may not have allowed when they were made.
 *
 * <p>Unless the limit {@code maxPageEntries} is 0, the rule also decides who may {@linkplain Entries#read read} and {@linkplain Entries#prove prove} the keys. A read
 * is a call, so the rule must be deterministic, like a method.
 */
@FunctionalInterface
public interface WatchRule<K> {
    /**
     * Returns whether a client may watch these keys. If this method throws, the watch is refused.
     *
     * @param span chosen by the client, which may be hostile
     */
    boolean allows(ClientId client, Span<K> span);

    /** Returns whether a client may watch the keys with a prefix. By default, this requires permission to watch all keys. */
    default boolean allowsPrefix(ClientId client, Prefix<K> prefix) {
        return allows(client, Span.all());
    }

    /** Returns whether a client may watch any keys at all. If not, it is refused before the constructors of its keys run. */
    default boolean admits(ClientId client) {
        return true;
    }

    /** Returns this rule restricted to the clients that match a predicate. All others are refused before their keys are decoded. */
    default WatchRule<K> onlyFor(Predicate<ClientId> clients) {
        WatchRule<K> rule = this;
        return new WatchRule<>() {
            @Override
            public boolean admits(ClientId client) {
                return clients.test(client) && rule.admits(client);
            }

            @Override
            public boolean allows(ClientId client, Span<K> span) {
                return clients.test(client) && rule.allows(client, span);
            }

            @Override
            public boolean allowsPrefix(ClientId client, Prefix<K> prefix) {
                return clients.test(client) && rule.allowsPrefix(client, prefix);
            }
        };
    }

    /** Returns a rule that lets each client watch the keys with its own prefix. If the function throws, the watch is refused. */
    static <K> WatchRule<K> within(Function<ClientId, Prefix<K>> own) {
        return new WatchRule<>() {
            @Override
            public boolean allows(ClientId client, Span<K> span) {
                return own.apply(client).encloses(span);
            }

            @Override
            public boolean allowsPrefix(ClientId client, Prefix<K> prefix) {
                return own.apply(client).encloses(prefix);
            }
        };
    }

    /** Returns a rule that lets every client watch every key. */
    static <K> WatchRule<K> anyone() {
        return (client, span) -> true;
    }

    /** Returns a rule that lets no client watch. This is the default. */
    static <K> WatchRule<K> nobody() {
        return WatchRule.<K>anyone().onlyFor(client -> false);
    }
}
