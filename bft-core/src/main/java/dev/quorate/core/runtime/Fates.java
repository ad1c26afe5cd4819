package dev.quorate.core.runtime;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Fate;
import dev.quorate.core.Limit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** For the layers above a client, which may know more or less about a failed call than the client does. */
public final class Fates {
    /** More than the longest reason with which Quorate refuses a call. */
    private static final int LONGEST_REFUSAL_BYTES = 8 << 10;

    private Fates() {}

    /** Returns a future that ends as the call does, but with the given fate if it fails. Cancelling it cancels the call. */
    public static <T> CompletableFuture<T> amend(CompletableFuture<T> call, Function<InvocationException, Fate> fate) {
        if (call.isCompletedExceptionally()
                && call.handle((value, thrown) -> thrown instanceof InvocationException e && fate.apply(e) == e.fate())
                        .join()) {
            return call; // An overloaded client's own future passes its failure on without making a stack trace.
        }
        CompletableFuture<T> amended = call.newIncompleteFuture();
        var _ = call.handle((value, thrown) -> {
            Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            return thrown == null
                    ? amended.complete(value)
                    : amended.completeExceptionally(
                            cause instanceof InvocationException failure
                                    ? amend(failure, fate.apply(failure))
                                    : thrown);
        });
        var unusedToo = amended.handle((value, thrown) -> amended.isCancelled() && call.cancel(false));
        return amended;
    }

    public static InvocationException amend(InvocationException failure, Fate fate) {
        return failure.fate() == fate ? failure : failure.withFate(fate);
    }

    /** The fate of a call whose earlier attempt may have taken effect, when its retry has failed. */
    public static Fate afterUnknown(InvocationException retry) {
        return retry.fate() == Fate.NO_EFFECT ? Fate.UNKNOWN : retry.fate();
    }

    /** Whether {@code maxResultBytes} is so small that a reply that exceeds it may be one of Quorate's own refusals. */
    public static boolean mayHideRefusals(BftClient client) {
        try {
            return client.cluster().limits().get(Limit.MAX_RESULT_BYTES) < LONGEST_REFUSAL_BYTES;
        } catch (UnsupportedOperationException e) {
            return false; // A client for unit tests has no cluster.
        }
    }
}
