package dev.quorate.operator;

import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;

/** A service without a state. */
final class Nothing implements ReplicatedService {
    @Override
    public byte[] execute(Operation operation) {
        return new byte[0];
    }

    @Override
    public void snapshot(SnapshotWriter out) {}

    @Override
    public void restore(SnapshotReader in) {}
}
