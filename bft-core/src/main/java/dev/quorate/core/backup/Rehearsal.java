package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.runtime.StoredReplica;
import dev.quorate.core.smr.state.StateImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;

/** Executes the log of a store on a service, and then undoes that. It changes no file. */
public final class Rehearsal {
    private Rehearsal() {}

    /**
     * Leaves the service in the state that it had. Ends early at whatever would stop the replica, which then says what that is.
     *
     * @param service in its initial state, and not yet attached to a store
     * @param usig the directory of the replica's USIG
     */
    public static void run(StoredReplica store, Path usig, ReplicatedService service) {
        int version = store.config().versions().service();
        try {
            ByteArrayOutputStream initial = new ByteArrayOutputStream();
            service.snapshot(new SnapshotWriter(initial, version));
            replay(store, usig, service);
            service.restore(new SnapshotReader(new ByteArrayInputStream(initial.toByteArray()), version));
        } catch (IOException e) {
            throw new UncheckedIOException("the service cannot restore its initial state", e);
        }
    }

    private static void replay(StoredReplica store, Path usig, ReplicatedService service) {
        ClusterConfig config = store.config();
        try {
            Tail tail = new Tail(config, usig);
            tail.addLog(store, usig);
            Replay replay = new Replay(config, tail, service);
            Map.Entry<SequenceNumber, StateImage> newest = store.states().lastEntry();
            if (newest != null) {
                replay.install(newest.getKey(), newest.getValue());
            }
            replay.run(tail.end(newest == null ? SequenceNumber.ZERO : newest.getKey()), step -> {});
        } catch (IOException | RuntimeException e) {
            // The start meets the same.
        }
    }
}
