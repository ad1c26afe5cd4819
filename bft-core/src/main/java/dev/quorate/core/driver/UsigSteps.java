package dev.quorate.core.driver;

import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.OwnCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigBudget;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Obtains the UIs that the protocol requests from the USIG, and measures how long that takes. Thread-safe. */
public final class UsigSteps {
    private final Logger log;
    private final ReplicaLifecycle lifecycle;
    private final Host host;
    private final TaskQueue tasks = new TaskQueue();
    private final Spenders spenders = new Spenders();
    private final AtomicLong busyNanos = new AtomicLong();
    private volatile Duration lastUiTime = Duration.ZERO;
    /** When the pending UI is due, according to the USIG's declared latency; empty if none is pending. */
    private volatile OptionalLong dueNanos = OptionalLong.empty();

    private final AtomicBoolean isInspecting = new AtomicBoolean();
    private volatile OptionalLong inspectionBeganNanos = OptionalLong.empty();

    // Whether these warnings have been logged since the write budget was last ample.
    private volatile boolean hasWarnedOfBudget;
    private volatile boolean hasWarnedOfReserve;

    UsigSteps(ReplicaLifecycle lifecycle, Host host) {
        this.lifecycle = lifecycle;
        this.host = host;
        this.log = host.log(UsigSteps.class);
    }

    void certify(Effect.Certify wanted, Consumer<Event> answer) {
        OwnCounter counter = lifecycle.current().core().sealer().counter().orElseThrow();
        tasks.add(ended -> {
            long began = host.nanoTime();
            host.run(Job.CERTIFY, () -> {
                dueNanos = OptionalLong.of(began + counter.expectedUiTime().toNanos());
                UniqueIdentifier ui = lifecycle.certify(wanted);
                return () -> {
                    answer.accept(new Event.Certified(ui, measure(began)));
                    ended.run();
                };
            });
        });
    }

    private Duration measure(long beganNanos) {
        Duration took = Duration.ofNanos(host.nanoTime() - beganNanos);
        busyNanos.addAndGet(took.toNanos());
        lastUiTime = took;
        dueNanos = OptionalLong.empty();
        return took;
    }

    void renew(Effect.RenewUsig renewal, Consumer<Event> answer) {
        host.run(Job.RENEW_USIG, () -> {
            Event renewed = lifecycle.renew(renewal);
            return () -> answer.accept(renewed);
        });
    }

    /** Stops the replica if the USIG is gone, and warns if its budget is spent. */
    void inspect() {
        if (isInspecting.compareAndSet(false, true)) {
            host.run(Job.INSPECT_USIG, () -> {
                inspectionBeganNanos = OptionalLong.of(host.nanoTime());
                lifecycle.inspectUsig();
                inspectionBeganNanos = OptionalLong.empty();
                lifecycle.usigMeter().budget().ifPresent(this::warnIfSpent);
                return () -> isInspecting.set(false);
            });
        }
    }

    private void warnIfSpent(UsigBudget budget) {
        if (budget.isSpent() && !hasWarnedOfBudget) {
            log.warn(
                    "{} has spent the budget of its USIG, so requests wait for the refill. Send fewer requests, or raise the budget with"
                            + " 'protocol DIR minbft --usig-setting'{}",
                    lifecycle.name(),
                    spenders.busiest().map(sentence -> ". " + sentence).orElse(""));
        }
        if (budget.isExhausted() && !hasWarnedOfReserve) {
            log.warn(
                    "{} has spent the reserve of its USIG, so its votes wait too. Stop any replica that keeps failing, and raise the budget",
                    lifecycle.name());
        }
        hasWarnedOfBudget = budget.isSpent() || (hasWarnedOfBudget && budget.isLow());
        hasWarnedOfReserve = budget.isExhausted() || (hasWarnedOfReserve && budget.isLow());
    }

    Spenders spenders() {
        return spenders;
    }

    /** Returns the total time that the replica has waited for its USIG. */
    public Duration busyTime() {
        return Duration.ofNanos(busyNanos.get());
    }

    public Duration lastUiTime() {
        return lastUiTime;
    }

    /**
     * Returns how long an inspection or a UI has been overdue. Waiting for the write budget does not count, because a
     * restart would not help.
     */
    long overdueNanos() {
        return Math.max(nanosSince(inspectionBeganNanos), isExhausted() ? 0 : nanosSince(dueNanos));
    }

    private long nanosSince(OptionalLong time) {
        return time.isPresent() ? Math.max(0, host.nanoTime() - time.getAsLong()) : 0;
    }

    /** Returns whether the next vote has to wait for the budget. */
    boolean isExhausted() {
        return lifecycle.usigMeter().budget().filter(UsigBudget::isExhausted).isPresent();
    }
}
