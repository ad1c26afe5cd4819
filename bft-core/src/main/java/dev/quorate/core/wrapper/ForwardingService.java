package dev.quorate.core.wrapper;

import dev.quorate.core.MapService;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateView;
import java.io.IOException;
import java.util.Optional;

/**
 * A wrapper without replicated state of its own. It forwards every call that a subclass does not override. The replica stores the
 * wrapped service as if there were no wrapper, so a {@link MapService} keeps its map on disk, and its watches.
 *
 * <p>A wrapper that checks calls overrides {@link #execute}, {@link #read} and {@link #mayWatch}. Timers bypass it. An exception that it
 * throws after the wrapped service has returned does not undo that service's writes.
 */
public abstract class ForwardingService extends ServiceWrapper {
    protected ForwardingService(ReplicatedService wrapped) {
        super(wrapped);
    }

    /** Returns the service that holds the state: {@code service} without the forwarding services around it. */
    public static ReplicatedService unwrap(ReplicatedService service) {
        return service instanceof ForwardingService forwarding ? unwrap(forwarding.wrapped()) : service;
    }

    @Override
    public final void snapshot(SnapshotWriter out) throws IOException {
        wrapped().snapshot(out);
    }

    @Override
    public final Optional<StateView> freeze() throws IOException {
        return wrapped().freeze();
    }

    @Override
    public final void restore(SnapshotReader in) throws IOException {
        wrapped().restore(in);
    }

    @Override
    public final void migrateToVersion(int version) throws Exception {
        wrapped().migrateToVersion(version);
    }
}
