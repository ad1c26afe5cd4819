package dev.quorate.simulator.trace;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import java.util.function.LongSupplier;

/**
 * Feeds the events of this process's real replicas to a trace recorder. Thread-safe.
 *
 * @deprecated use {@link dev.quorate.trace.ReplicaTrace}
 */
@Deprecated
public final class ReplicaTrace implements ReplicaObserver {
    private final ReplicaObserver observer;

    /** Creates an observer that measures time from now. */
    public ReplicaTrace(ClusterConfig cluster, TraceRecorder recorder) {
        this.observer = new dev.quorate.trace.ReplicaTrace(cluster, recorder);
    }

    /** @param clock nanoseconds since the trace began; never goes back */
    public ReplicaTrace(ClusterConfig cluster, TraceRecorder recorder, LongSupplier clock) {
        this.observer = new dev.quorate.trace.ReplicaTrace(cluster, recorder, clock);
    }

    @Override
    public void handled(ReplicaId self, Event event) {
        observer.handled(self, event);
    }

    @Override
    public void applied(ReplicaId self, Effect effect) {
        observer.applied(self, effect);
    }

    @Override
    public void stopped(ReplicaId self) {
        observer.stopped(self);
    }
}
