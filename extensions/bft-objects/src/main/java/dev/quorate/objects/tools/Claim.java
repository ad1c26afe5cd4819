package dev.quorate.objects.tools;

import dev.quorate.objects.tools.ToolboxCalls.Fate;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A ticket that the replicas may have, as a place, an offer or a lease, but that the application does not hold. It is given back if
 * the client closes. For one thread at a time, besides the one that closes.
 */
final class Claim {
    private enum State {
        OPEN,
        /** The application holds its lease, or the replicas no longer have it. */
        SETTLED,
        CLIENT_CLOSED
    }

    private final Caller caller;
    private final Releases.Release release;
    private final AtomicReference<State> state = new AtomicReference<>(State.OPEN);
    private final Runnable unregister;
    private CompletableFuture<?> latestCall = CompletableFuture.completedFuture(null);

    /** Create it before the first call with the ticket. */
    Claim(Caller caller, ObjectId id, UUID ticket) {
        this.caller = caller;
        this.release = new Releases.Release(id, ticket, ToolboxCalls.ANY, Fate.RETURNED);
        this.unregister = caller.beforeClose(this::onClose);
    }

    UUID ticket() {
        return release.ticket();
    }

    void onCall(CompletableFuture<?> call) {
        latestCall = call;
    }

    /** Ends the claim without a release. Returns false if the client's close has released it, so that its lease must not be used. */
    boolean settle() {
        unregister.run();
        return state.compareAndSet(State.OPEN, State.SETTLED);
    }

    /** Releases the ticket after its latest call, which may be repeated until it ends. Does not wait. */
    void giveUp() {
        var _ = latestCall.whenComplete((result, failure) -> {
            var _ = caller.releases().send(release);
            unregister.run();
        });
    }

    private void onClose() {
        if (state.compareAndSet(State.OPEN, State.CLIENT_CLOSED)) {
            var _ = caller.releases().send(release);
        }
    }
}
