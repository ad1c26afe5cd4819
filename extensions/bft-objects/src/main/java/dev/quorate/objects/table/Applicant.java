package dev.quorate.objects.table;

import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import java.util.Optional;
import java.util.function.Predicate;

/** The client that a rule is being asked about. */
public record Applicant(ClientId client, Optional<String> name) {
    private static final ScopedValue<Applicant> CURRENT = ScopedValue.newInstance();

    public static Applicant of(Operation operation) {
        return new Applicant(operation.client(), operation.clientName());
    }

    /** Asks a rule, which may look up this client's name meanwhile. */
    public boolean passes(Predicate<ClientId> rule) {
        return ScopedValue.where(CURRENT, this).call(() -> rule.test(client));
    }

    public static Optional<String> nameOf(ClientId client) {
        if (!CURRENT.isBound() || !CURRENT.get().client.equals(client)) {
            throw new IllegalStateException(
                    "ClientNames knows only the client that a rule is asked about. In a method, use Agreed.clientName");
        }
        return CURRENT.get().name;
    }
}
