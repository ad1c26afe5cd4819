package dev.quorate.transport.client;

import dev.quorate.core.runtime.Blocking;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future that a client hands out. Waiting for it in a callback throws, because the blocked event loop could neither receive the
 * result nor fire the timeout. So does waiting in a close action, whose calls start only afterwards. The futures that are derived
 * from it do the same.
 */
sealed class ClientFuture<T> extends CompletableFuture<T> permits RefusedFuture {
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new ClientFuture<>();
    }

    @Override
    public T join() {
        requireMayWait();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        requireMayWait();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (timeout > 0) {
            requireMayWait();
        }
        return super.get(timeout, unit);
    }

    private void requireMayWait() {
        if (!isDone() && Blocking.isInCallback()) {
            throw new IllegalStateException(
                    "a client callback must not wait for a call; the call itself continues. Use "
                            + "thenCompose, or run the callback on another thread with thenApplyAsync");
        }
    }
}
