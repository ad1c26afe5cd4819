package dev.quorate.junit;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.runtime.ControlledReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Turns the first replica that stops by itself, or a split that the test does not repair, into a failure of the test, unless the test allows that. Thread-safe. */
final class Halts {
    /** A test that has not begun a repair by then most likely waits for a call whose results differ. */
    private static final Duration TIME_TO_REPAIR = Duration.ofSeconds(30);

    private final Runnable onUnexpected;
    private final AtomicReference<Supplier<AssertionError>> unexpected = new AtomicReference<>();
    private volatile boolean areAllowed;
    private volatile boolean areSplitsAllowed;

    // The split that awaits its repair, and when it was found. Guarded by this.
    private Optional<Splits.Split> split = Optional.empty();
    private long splitNanos;

    Halts(Runnable onUnexpected) {
        this.onUnexpected = onUnexpected;
    }

    void allow() {
        areAllowed = true;
    }

    void watch(int number, ControlledReplica replica) {
        CompletionStage<Void> _ = replica.failure().thenAccept(cause -> {
            if (!areAllowed) {
                fail(() -> new AssertionError(
                        "Replica " + number + " halted: " + cause
                                + "\nIf the test expects this, call allowHalts() first",
                        cause));
            }
        });
    }

    void allowSplits() {
        areSplitsAllowed = true;
    }

    /** @param latest the last run of each replica */
    synchronized void lookForSplit(List<ControlledReplica> latest, Supplier<ClusterConfig> config) {
        if (areSplitsAllowed || unexpected.get() != null) {
            return;
        }
        if (split.isPresent() && split.get().isOver(config.get(), latest)) {
            if (split.get().isUntouched()) {
                failIfSplit(); // Later calls have only covered it up.
            }
            split = Optional.empty();
        }
        if (split.isEmpty()) {
            split = Splits.among(
                    latest.stream().filter(ControlledReplica::isRunning).toList());
            splitNanos = System.nanoTime();
        } else if (split.get().isUntouched() && System.nanoTime() - splitNanos > TIME_TO_REPAIR.toNanos()) {
            failIfSplit();
        }
    }

    /** The test has had its chance to repair a split. */
    synchronized void failIfSplit() {
        split.filter(any -> !areSplitsAllowed)
                .ifPresent(left -> fail(() -> new AssertionError("The replicas have diverged: " + left.description()
                        + "\nMake the service deterministic. If the test expects this, call allowSplits() first")));
    }

    private void fail(Supplier<AssertionError> failure) {
        unexpected.compareAndSet(null, failure);
        onUnexpected.run();
    }

    Optional<AssertionError> failure() {
        return Optional.ofNullable(unexpected.get()).map(Supplier::get);
    }

    void check() {
        Optional<AssertionError> failure = failure();
        if (failure.isPresent()) {
            throw failure.get();
        }
    }
}
