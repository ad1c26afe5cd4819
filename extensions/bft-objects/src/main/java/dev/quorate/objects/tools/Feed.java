package dev.quorate.objects.tools;

import dev.quorate.core.InvocationException;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.objects.Entries;
import dev.quorate.objects.Span;
import dev.quorate.objects.Watch;
import dev.quorate.objects.Watch.Changes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A watch for a thread that also waits for other things. It reports a gap when it has begun, and after a failure: the thread
 * then reads what it waits for. That call explains a missing permission. It also keeps waiting possible without watches, as with too
 * many of them, or with a service that wraps the Toolbox. For one thread.
 */
final class Feed<K, V> implements AutoCloseable {
    /** The shortest pause after a failure. */
    static final Duration RETRY = Duration.ofMillis(500);

    private final Caller caller;
    private final Entries<K, V> entries;
    private final Span<K> span;
    private final SharedWatch<K, V> shared;
    private final boolean mayTellPast;

    /** The first answer that this thread has not taken. */
    private SharedWatch<K, V>.Answer unread;

    /** Whether the thread knows that the watch has begun. */
    private boolean hasBegun;

    private boolean isAsking;

    /** Null unless the watch has just failed. */
    private CompletableFuture<Void> pause;

    Feed(Caller caller, Entries<K, V> entries, Span<K> span) {
        this.caller = caller;
        this.entries = entries;
        this.span = span;
        this.shared = caller.waiters().watch(caller.client(), entries, span);
        this.unread = shared.coming();
        this.mayTellPast = !shared.isNew();
    }

    /** Whether it has joined the watch of another thread, and so may report changes from before it was made. */
    boolean mayTellPast() {
        return mayTellPast;
    }

    boolean hasBegun() {
        return hasBegun;
    }

    /** Begins where another one stands or earlier, without a gap. */
    void beginWith(Feed<?, ?> other) {
        shared.beginWith(other.shared);
        hasBegun = true;
    }

    /** Asks the replicas, unless that is in flight. When the future has ended, call {@link #take}. */
    CompletableFuture<?> ask() {
        isAsking = true;
        if (pause != null) {
            return pause;
        }
        return !hasBegun && shared.hasBegun() ? CompletableFuture.completedFuture(null) : unread.ask();
    }

    boolean isAsking() {
        return isAsking;
    }

    /** All that the replicas have answered since the last call; empty if there is nothing. */
    Optional<Changes<K, V>> take() {
        if (pause != null) {
            return pause.isDone() ? Optional.of(startOver()) : Optional.empty();
        } else if (!hasBegun && shared.hasBegun()) {
            return Optional.of(startOver());
        }
        try {
            return unread.hasArrived() ? Optional.of(takeArrived()) : Optional.empty();
        } catch (InvocationException
                | UnsupportedOperationException e) { // A program's own BftClient may be older than watches.
            if (e instanceof InvocationException failure && failure.reason() == InvocationException.Reason.CLOSED) {
                throw e;
            }
            pause = caller.waiters().pause(caller);
            isAsking = true;
            return Optional.empty();
        }
    }

    private Changes<K, V> takeArrived() {
        List<Watch.Change<K, V>> changes = new ArrayList<>();
        boolean hasGap = false;
        for (; unread.hasArrived(); unread = unread.next()) {
            Changes<K, V> told = Caller.resultOf(unread.ask());
            changes.addAll(told.changes());
            hasGap |= told.hasGap();
        }
        hasBegun = true;
        isAsking = false;
        return new Changes<>(hasGap ? List.of() : changes, hasGap);
    }

    /** Skips all answers so far, and reports a gap in their place. */
    private Changes<K, V> startOver() {
        unread = shared.coming();
        hasBegun = shared.hasBegun();
        isAsking = false;
        pause = null;
        return new Changes<>(List.of(), true);
    }

    /** Waits for an answer; empty if there was none until {@code deadline}. */
    Optional<Changes<K, V>> next(long deadline) throws InterruptedException {
        Blocking.requireMayWait();
        Optional<Changes<K, V>> answer = Optional.empty();
        while (answer.isEmpty()
                && caller.waiter().now() < deadline
                && caller.waiter().await(ask(), deadline)) {
            answer = take();
        }
        return answer;
    }

    @Override
    public void close() {
        if (pause != null) {
            pause.cancel(false);
        }
        if (caller.waiters().unwatch(entries, span)) {
            shared.close();
        }
    }
}
