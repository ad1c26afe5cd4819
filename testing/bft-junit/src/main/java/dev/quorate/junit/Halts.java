package dev.quorate.junit;

import dev.quorate.core.runtime.ControlledReplica;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Turns the first replica that stops by itself, or the first split, into a failure of the test, unless the test allows that. Thread-safe. */
final class Halts {
    private final Runnable onUnexpected;
    private final AtomicReference<Supplier<AssertionError>> unexpected = new AtomicReference<>();
    private volatile boolean areAllowed;
    private volatile boolean areSplitsAllowed;

    Halts(Runnable onUnexpected) {
        this.onUnexpected = onUnexpected;
    }

    void allow() {
        areAllowed = true;
    }

    void watch(int number, ControlledReplica replica) {
        CompletionStage<Void> unused = replica.failure().thenAccept(cause -> {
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

    void lookForSplit(List<ControlledReplica> running) {
        if (!areSplitsAllowed && unexpected.get() == null) {
            Splits.among(running)
                    .ifPresent(split -> fail(() -> new AssertionError("The replicas have split: " + split
                            + "\nMake the service deterministic. If the test expects this, call allowSplits() first")));
        }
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
