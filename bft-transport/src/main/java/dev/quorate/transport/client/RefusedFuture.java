package dev.quorate.transport.client;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The future of a call that was refused at once. {@link CompletableFuture} would make a new exception, with a stack trace, for each
 * dependent stage. Here the usual stages that only pass the failure on share one.
 */
final class RefusedFuture<T> extends ClientFuture<T> {
    private final Refusal refusal;

    RefusedFuture(Refusal refusal) {
        this.refusal = refusal;
        completeExceptionally(refusal.direct());
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> step) {
        return skip(step);
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> step) {
        return skip(step);
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> step) {
        return skip(step);
    }

    @Override
    public CompletableFuture<Void> thenRun(Runnable step) {
        return skip(step);
    }

    private <U> CompletableFuture<U> skip(Object step) {
        Objects.requireNonNull(step);
        CompletableFuture<U> dependent = newIncompleteFuture();
        dependent.completeExceptionally(refusal.wrapped());
        return dependent;
    }
}
