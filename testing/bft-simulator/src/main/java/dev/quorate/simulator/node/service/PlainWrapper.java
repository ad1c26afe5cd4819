package dev.quorate.simulator.node.service;

import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.wrapper.ServiceWrapper;
import java.io.IOException;

/** Takes the snapshots of a service, and so hides its map from the replica. */
public final class PlainWrapper extends ServiceWrapper {
    public PlainWrapper(ReplicatedService service) {
        super(service);
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        wrapped().snapshot(out);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        wrapped().restore(in);
    }
}
