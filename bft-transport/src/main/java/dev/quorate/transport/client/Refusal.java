package dev.quorate.transport.client;

import dev.quorate.core.InvocationException;
import dev.quorate.core.client.Failures;
import java.util.concurrent.CompletionException;

/**
 * The exceptions that all calls share which one client refuses for overload. A stack trace for each would cost more than the
 * requests that succeed.
 *
 * @param direct what the call's own future fails with
 * @param wrapped what its dependent stages fail with
 */
record Refusal(InvocationException direct, CompletionException wrapped) {
    static Refusal create() {
        InvocationException direct = Failures.of(InvocationException.Reason.OVERLOADED);
        return new Refusal(direct, new CompletionException(direct));
    }
}
