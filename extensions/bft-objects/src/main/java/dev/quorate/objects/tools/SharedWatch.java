package dev.quorate.objects.tools;

import dev.quorate.core.BftClient;
import dev.quorate.objects.Entries;
import dev.quorate.objects.Span;
import dev.quorate.objects.Watch;
import dev.quorate.objects.Watch.Changes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/** One watch for any number of threads. Its answers form a list, which each thread follows at its own pace. Thread-safe. */
final class SharedWatch<K, V> {
    private static final Duration WAIT = Duration.ofHours(1);

    private final BftClient client;
    private final Entries<K, V> entries;
    private final Span<K> span;

    /** Null until it has begun. */
    private final AtomicReference<Watch<K, V>> watch = new AtomicReference<>();

    private volatile Answer coming = new Answer();
    private volatile CompletableFuture<?> call = CompletableFuture.completedFuture(null);

    /** An answer that has arrived, or the one that comes next. The answer with which the watch begins is a gap. */
    final class Answer {
        private final AtomicBoolean isAsked = new AtomicBoolean();
        private final CompletableFuture<Changes<K, V>> changes = new CompletableFuture<>();
        private volatile Answer next;

        /** Asks the replicas, unless another thread has. */
        CompletableFuture<Changes<K, V>> ask() {
            if (!isAsked.getAndSet(true)) {
                var _ = send().whenComplete(this::arrive);
            }
            return changes;
        }

        private void arrive(Changes<K, V> told, Throwable failure) {
            next = new Answer();
            coming = next;
            if (failure == null) {
                changes.complete(told);
            } else {
                changes.completeExceptionally(failure);
            }
        }

        boolean hasArrived() {
            return changes.isDone();
        }

        /** Only after this one has arrived. */
        Answer next() {
            return next;
        }
    }

    SharedWatch(BftClient client, Entries<K, V> entries, Span<K> span) {
        this.client = client;
        this.entries = entries;
        this.span = span;
    }

    /** Where a new thread begins. If the watch has begun, this answer and the later ones have all changes from now on. */
    Answer coming() {
        return coming;
    }

    /** Whether no thread has asked for anything yet. */
    boolean isNew() {
        return !coming.isAsked.get() && !hasBegun();
    }

    boolean hasBegun() {
        return watch.get() != null;
    }

    /** Begins where another watch stands, unless this one has begun. */
    void beginWith(SharedWatch<?, ?> other) {
        watch.compareAndSet(null, entries.watch(client, span, other.watch.get().position()));
    }

    private CompletableFuture<Changes<K, V>> send() {
        try {
            CompletableFuture<Changes<K, V>> sent = hasBegun()
                    ? watch.get().nextAsync(WAIT)
                    : entries.watchAsync(client, span).thenApply(begun -> {
                        watch.set(begun);
                        return new Changes<>(List.of(), true);
                    });
            call = sent;
            return sent;
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    void close() {
        call.cancel(false);
    }
}
