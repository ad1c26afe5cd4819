package dev.quorate.junit;

import dev.quorate.core.runtime.ControlledReplica;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/** Turns the first replica that stops by itself into a failure of the test, unless the test allows halts. Thread-safe. */
final class Halts {
    private final Runnable onUnexpected;
    private final AtomicReference<Map.Entry<Integer, Throwable>> unexpected = new AtomicReference<>();
    private volatile boolean areAllowed;

    Halts(Runnable onUnexpected) {
        this.onUnexpected = onUnexpected;
    }

    void allow() {
        areAllowed = true;
    }

    void watch(int number, ControlledReplica replica) {
        CompletionStage<Void> unused = replica.failure().thenAccept(cause -> {
            if (!areAllowed) {
                unexpected.compareAndSet(null, Map.entry(number, cause));
                onUnexpected.run();
            }
        });
    }

    Optional<AssertionError> failure() {
        return Optional.ofNullable(unexpected.get())
                .map(halt -> new AssertionError(
                        "Replica " + halt.getKey() + " halted: " + halt.getValue()
                                + "\nIf the test expects this, call allowHalts() first",
                        halt.getValue()));
    }

    void check() {
        Optional<AssertionError> failure = failure();
        if (failure.isPresent()) {
            throw failure.get();
        }
    }
}
