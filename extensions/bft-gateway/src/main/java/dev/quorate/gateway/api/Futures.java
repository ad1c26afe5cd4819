package dev.quorate.gateway.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Futures whose cancellation reaches the cluster's client, and whose failures are not wrapped in an exception with a stack trace. */
public final class Futures {
    private Futures() {}

    /** Like {@link CompletableFuture#thenApply}. */
    public static <T, R> CompletableFuture<R> map(CompletableFuture<T> source, Function<T, R> step) {
        return then(
                source,
                (value, failure) -> failure == null
                        ? CompletableFuture.completedFuture(step.apply(value))
                        : CompletableFuture.failedFuture(failure));
    }

    /** Goes on with a step that gets the value, or else the failure. */
    public static <T, R> CompletableFuture<R> then(
            CompletableFuture<T> source, BiFunction<T, Throwable, CompletableFuture<R>> step) {
        CompletableFuture<R> result = new CompletableFuture<>();
        onEnd(result, (value, failure) -> source.cancel(false));
        onEnd(source, (value, failure) -> {
            if (!result.isDone()) {
                completeWith(result, () -> step.apply(value, failure));
            }
        });
        return result;
    }

    /** Lets a future end as a step does. Whatever the step throws becomes the failure, so that no caller waits for ever. */
    public static <R> void completeWith(CompletableFuture<R> result, Supplier<CompletableFuture<R>> step) {
        try {
            CompletableFuture<R> next = step.get();
            onEnd(result, (value, failure) -> next.cancel(false));
            onEnd(next, (value, failure) -> {
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        } catch (Throwable e) {
            result.completeExceptionally(e);
        }
    }

    /** Like {@link CompletableFuture#whenComplete}, but the action gets the failure itself. */
    public static <T> void onEnd(CompletableFuture<T> source, BiConsumer<T, Throwable> action) {
        var _ = source.handle((value, failure) -> {
            action.accept(value, unwrap(failure));
            return null;
        });
    }

    /** The failure itself; null for null. */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
