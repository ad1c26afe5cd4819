package dev.quorate.simulator.node.service;

import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import java.io.IOException;

/** Only passes everything on, and so hides the map of a service from its replica. */
public final class PlainWrapper extends ServiceWrapper {
    public PlainWrapper(ReplicatedService service) {
        super(service);
    }

    public ReplicatedService wrapped() {
        return service;
    }

    @Override
    public byte[] execute(Operation operation) throws Exception {
        return service.execute(operation);
    }

    @Override
    public ReadResult read(Operation operation) throws Exception {
        return service.read(operation);
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        service.snapshot(out);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        service.restore(in);
    }
}
