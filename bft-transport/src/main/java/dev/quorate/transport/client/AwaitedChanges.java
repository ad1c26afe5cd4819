package dev.quorate.transport.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.Renewal;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The changes of the configuration that a client has asked for and that are not in force. For its event loop only. */
final class AwaitedChanges {
    private static final String FAILED_MIGRATION =
            "the migration has failed and was undone, so nothing has been changed. The replicas' logs say why: correct the service, and raise its version again";

    private record Awaited(CompletableFuture<ClusterConfig> inForce, SignedChange signed, long sinceNanos) {}

    /** Completed changes are removed at the next check. */
    private final List<Awaited> awaited = new ArrayList<>();

    void add(SignedChange change, CompletableFuture<ClusterConfig> inForce) {
        awaited.add(new Awaited(inForce, change, System.nanoTime()));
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
            if (change.signed.configuration().equals(configuration)) {
                change.inForce.complete(next);
            } else if (isFailedMigration(configuration) && migrates(change.signed, next)) {
                change.inForce.completeExceptionally(
                        InvocationException.refused(FAILED_MIGRATION.getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    /** Every other renewal has a replica that rejoins. */
    private static boolean isFailedMigration(Bytes configuration) {
        return Renewal.decode(configuration)
                .filter(renewal -> renewal.nonces().isEmpty())
                .isPresent();
    }

    private static boolean migrates(SignedChange change, ClusterConfig inForce) {
        try {
            return change.next(inForce).versions().service()
                    != inForce.versions().service();
        } catch (IllegalArgumentException | ConfigException e) {
            return false; // The replicas refuse it by themselves.
        }
    }

    void fail(Throwable cause) {
        List.copyOf(awaited).forEach(change -> change.inForce.completeExceptionally(cause));
    }
}
