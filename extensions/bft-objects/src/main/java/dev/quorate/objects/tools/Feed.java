package dev.quorate.objects.tools;

import dev.quorate.core.InvocationException;
import dev.quorate.objects.Entries;
import dev.quorate.objects.Span;
import dev.quorate.objects.Watch;
import dev.quorate.objects.Watch.Changes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A watch for a thread that also waits for other things. It reports a gap when it has begun, and after a failure: the thread
 * then reads what it waits for. That call explains a missing permission. It also keeps waiting possible without watches, as with too
 * many of them, or with a service that wraps the Toolbox. For one thread.
 */
final class Feed<K, V> implements AutoCloseable {
    /** The pause after a failure. */
    static final Duration RETRY = Duration.ofMillis(500);

    private static final Duration WAIT = Duration.ofHours(1);

    private final Caller caller;
    private final Entries<K, V> entries;
    private final Span<K> span;
    /** Null until it has begun. */
    private volatile Watch<K, V> watch;
    /** Null if nothing is under way. */
    private CompletableFuture<Changes<K, V>> pending;

    Feed(Caller caller, Entries<K, V> entries, Span<K> span) {
        this.caller = caller;
        this.entries = entries;
        this.span = span;
    }

    boolean hasBegun() {
        return watch != null;
    }

    /** Begins where another one stands, without a gap. */
    void beginWith(Feed<?, ?> other) {
        watch = entries.watch(caller.client(), span, other.watch.position());
    }

    /** Asks the replicas, unless that is under way. When the future has ended, {@link #take} has something. */
    CompletableFuture<?> ask() {
        if (pending == null) {
            try {
                pending = hasBegun() ? watch.nextAsync(WAIT) : begin();
            } catch (UnsupportedOperationException e) {
                pending = gapAfterPause(); // A program's own BftClient may be older than watches.
            }
        }
        return pending;
    }

    private CompletableFuture<Changes<K, V>> begin() {
        return entries.watchAsync(caller.client(), span).thenApply(begun -> {
            watch = begun;
            return gap();
        });
    }

    private CompletableFuture<Changes<K, V>> gapAfterPause() {
        CompletableFuture<Changes<K, V>> later = new CompletableFuture<>();
        caller.waiter().later(RETRY.toNanos(), () -> later.complete(gap()));
        return later;
    }

    boolean isAsking() {
        return pending != null;
    }

    /** What the replicas have answered; empty if they have not yet. */
    Optional<Changes<K, V>> take() {
        if (pending == null || !pending.isDone()) {
            return Optional.empty();
        }
        CompletableFuture<Changes<K, V>> answered = pending;
        pending = null;
        try {
            return Optional.of(Caller.join(answered));
        } catch (InvocationException e) {
            if (e.reason() == InvocationException.Reason.CLOSED) {
                throw e;
            }
            pending = gapAfterPause();
            return Optional.empty();
        }
    }

    /** Waits for an answer; empty if there was none until {@code deadline}. */
    Optional<Changes<K, V>> next(long deadline) throws InterruptedException {
        Optional<Changes<K, V>> answer = Optional.empty();
        while (answer.isEmpty()
                && caller.waiter().now() < deadline
                && caller.waiter().await(ask(), deadline)) {
            answer = take();
        }
        return answer;
    }

    private Changes<K, V> gap() {
        return new Changes<>(List.of(), true);
    }

    @Override
    public void close() {
        if (pending != null) {
            pending.cancel(false);
        }
    }
}
