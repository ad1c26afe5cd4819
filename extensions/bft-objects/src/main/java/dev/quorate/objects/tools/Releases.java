package dev.quorate.objects.tools;

import dev.quorate.objects.tools.ToolboxCalls.Fate;
import dev.quorate.objects.tools.host.Waiter.LeaseFailure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Gives up the leases and places of one {@link Toolbox}. A release that fails is retried until it arrives or the client closes:
 * even after a long outage, a delayed request may still get or renew its lease. Only a few are retried at a time, so that they do
 * not overload the client. A closing client makes one last attempt at each. Thread-safe.
 */
final class Releases {
    private static final int AT_A_TIME = 32;

    /** As many as a client may have leases by default. */
    private static final int MOST_WAITING = 100_000;

    /** @param fencing {@link ToolboxCalls#ANY} for whatever the ticket has */
    record Release(ObjectId id, UUID ticket, long fencing, Fate fate) {}

    /** A release that has not arrived yet. */
    private final class Pending {
        private final Release release;
        private final Runnable unregister;
        private volatile boolean hasLastAttempt;

        Pending(Release release) {
            this.release = release;
            this.unregister = caller.beforeClose(() -> {
                hasLastAttempt = true;
                var _ = send(release);
            });
        }
    }

    private final Caller caller;

    // Guarded by this.
    private final Deque<Pending> waiting = new ArrayDeque<>();
    private boolean isRepeating;

    Releases(Caller caller) {
        this.caller = caller;
    }

    /** Ends with the first attempt. The result is false if the replicas did not have the ticket any more. Cancelling it does not stop the release. */
    CompletableFuture<Boolean> send(Release release) {
        return send(new Pending(release)).copy();
    }

    private CompletableFuture<Boolean> send(Pending pending) {
        Release release = pending.release;
        return attempt(release).whenComplete((wasThere, failure) -> {
            if (Caller.isPassing(failure) && repeatLater(pending)) {
                return;
            }
            pending.unregister.run();
            if (failure != null && release.fencing != ToolboxCalls.ANY && !pending.hasLastAttempt) {
                caller.warn(
                        LeaseFailure.NOT_RELEASED,
                        release.fencing,
                        "Cannot release the " + release.id + " with fencing token " + release.fencing
                                + ", so others have to wait until its lease expires: "
                                + Caller.cause(failure).getMessage());
            }
        });
    }

    /** If only a repetition of a DONE finds no ticket, the first call may have removed the item. So its failure stands. */
    private CompletableFuture<Boolean> attempt(Release release) {
        Function<ToolboxCalls.Later, CompletableFuture<Boolean>> call =
                calls -> calls.release(release.id, release.ticket, release.fencing, release.fate);
        CompletableFuture<Boolean> first = caller.send(call);
        return first.exceptionallyCompose(failure -> Caller.isForgotten(failure)
                ? caller.sendIdempotent(call)
                        .thenCompose(wasThere -> wasThere || release.fate != Fate.DONE
                                ? CompletableFuture.completedFuture(wasThere)
                                : first)
                : first);
    }

    /** Returns false if too many wait. */
    private synchronized boolean repeatLater(Pending release) {
        if (waiting.size() >= MOST_WAITING) {
            return false;
        }
        waiting.add(release);
        if (!isRepeating) {
            isRepeating = true;
            caller.waiter().later(Feed.RETRY.toNanos(), this::repeat);
        }
        return true;
    }

    private void repeat() {
        List<Pending> round = takeRound();
        if (!round.isEmpty()) {
            var _ = CompletableFuture.allOf(round.stream().map(this::send).toArray(CompletableFuture<?>[]::new))
                    .whenComplete((all, failure) ->
                            caller.waiter().later(Caller.isPassing(failure) ? Feed.RETRY.toNanos() : 0, this::repeat));
        }
    }

    private synchronized List<Pending> takeRound() {
        List<Pending> round = new ArrayList<>();
        while (round.size() < AT_A_TIME && !waiting.isEmpty()) {
            round.add(waiting.remove());
        }
        isRepeating = !round.isEmpty();
        return round;
    }
}
