package dev.quorate.transport.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The changes of the configuration that a client has asked for and that are not in force. For its event loop only. */
final class AwaitedChanges {
    private record Awaited(CompletableFuture<ClusterConfig> inForce, Bytes configuration, long sinceNanos) {}

    /** Completed changes are removed at the next check. */
    private final List<Awaited> awaited = new ArrayList<>();

    void add(SignedChange change, CompletableFuture<ClusterConfig> inForce) {
        awaited.add(new Awaited(inForce, change.configuration(), System.nanoTime()));
    }

    /** Fails the changes that have waited longer than {@code patience}. Returns whether any are left. */
    boolean areAwaited(Duration patience) {
        for (Awaited change : List.copyOf(awaited)) {
            if (System.nanoTime() - change.sinceNanos > patience.toNanos()) {
                change.inForce.completeExceptionally(Failures.of(Reason.TIMEOUT));
            }
        }
        awaited.removeIf(change -> change.inForce.isDone());
        return !awaited.isEmpty();
    }

    /** This configuration is in force. The replicas refuse any other change that is still awaited. */
    void began(Bytes configuration, ClusterConfig next) {
        for (Awaited change : List.copyOf(awaited)) {
            if (change.configuration.equals(configuration)) {
                change.inForce.complete(next);
            }
        }
    }

    void fail(Throwable cause) {
        List.copyOf(awaited).forEach(change -> change.inForce.completeExceptionally(cause));
    }
}
