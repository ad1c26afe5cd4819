package dev.quorate.core.driver;

import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.OwnCounter;
import dev.quorate.usig.UniqueIdentifier;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Has the USIG make the UIs that the protocol asks for, and measures it. Thread-safe. */
public final class UsigSteps {
    private final ReplicaLifecycle lifecycle;
    private final Host host;
    private final TaskQueue tasks = new TaskQueue();
    private final AtomicLong busyNanos = new AtomicLong();
    private volatile Duration lastUiTime = Duration.ZERO;
    /** When the UI that is under way should be there, by what the USIG declares; empty if none is under way. */
    private volatile OptionalLong dueNanos = OptionalLong.empty();

    UsigSteps(ReplicaLifecycle lifecycle, Host host) {
        this.lifecycle = lifecycle;
        this.host = host;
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

    /** How long the replica has waited for its USIG in all. */
    public Duration busyTime() {
        return Duration.ofNanos(busyNanos.get());
    }

    public Duration lastUiTime() {
        return lastUiTime;
    }

    /** For how long the UI that is under way has been overdue. */
    long overdueNanos() {
        OptionalLong due = dueNanos;
        return due.isPresent() ? Math.max(0, host.nanoTime() - due.getAsLong()) : 0;
    }
}
