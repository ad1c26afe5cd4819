package dev.quorate.objects;

import dev.quorate.core.ClientId;
import dev.quorate.objects.table.Applicant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Lets a {@link WatchRule}, a {@link Guarded} object and {@code JournalRules.readableBy} know a client by its name in the cluster's
 * configuration, as a method does by {@link Agreed#clientName}.
 *
 * <pre>{@code
 * new StoredMap<>(WatchRule.<String>anyone().onlyFor(ClientNames.anyOf("auditor")))
 * }</pre>
 *
 * @since 3.0
 */
public final class ClientNames {
    private ClientNames() {}

    /**
     * Returns the name of the client that the running rule is asked about; empty if it has none.
     *
     * @throws IllegalStateException for any other client, and outside a rule
     */
    public static Optional<String> of(ClientId client) {
        return Applicant.nameOf(client);
    }

    /** Returns a test for rules, which the clients with these names pass. */
    public static Predicate<ClientId> anyOf(String... names) {
        List<String> all = List.of(names);
        return client -> of(client).filter(all::contains).isPresent();
    }
}
