package dev.quorate.objects.guide;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.guide.Accounts.DeniedException;
import dev.quorate.objects.guide.Accounts.Transfer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** The examples of the guide to retrying calls. */
final class Payments {
    private Payments() {}

    static long pay(BftClient client, String order, Transfer transfer, Instant deadline)
            throws DeniedException, TimeoutException {
        Accounts once = ObjectClient.of(Accounts.class, new CallKey(order).on(client));
        while (Instant.now().isBefore(deadline)) {
            try {
                return once.transfer(transfer);
            } catch (InvocationException e) {
                // OVERLOADED says only that this attempt was not sent. An earlier one may have run.
                if (e.reason() != InvocationException.Reason.TIMEOUT
                        && e.reason() != InvocationException.Reason.OVERLOADED) {
                    throw e;
                }
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
        }
        throw new TimeoutException("the outcome of " + order + " is unknown");
    }

    /** Without a deadline. Programs have copied this form from the guide, so it must keep working. */
    static long pay(BftClient client, String order, Transfer transfer) throws DeniedException {
        Accounts once = ObjectClient.of(Accounts.class, new CallKey(order).on(client));
        while (true) {
            try {
                return once.transfer(transfer);
            } catch (InvocationException e) {
                if (e.reason() != InvocationException.Reason.TIMEOUT) {
                    throw e;
                }
            }
        }
    }

    static Optional<Object> bookingOf(BftClient client, String order) throws Exception {
        Optional<CallKey.Outcome> outcome = new CallKey(order).outcome(client).get();
        return outcome.isEmpty() ? Optional.empty() : Optional.of(ObjectClient.resultOf(Accounts.class, outcome.get()));
    }
}
