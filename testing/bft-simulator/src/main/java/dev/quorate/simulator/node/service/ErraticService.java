package dev.quorate.simulator.node.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateView;
import dev.quorate.core.wrapper.ServiceWrapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/** Wraps a service so that faults can corrupt its state. Only a restore of a right state repairs it. */
public class ErraticService extends ServiceWrapper {
    private final boolean freezes;
    private int setting;
    private Corruption corruption = Corruption.NONE;

    /** That of the state. {@link #freeze} writes it before a writer says so. */
    private int version;

    /** What is wrong with the state. */
    public enum Corruption {
        NONE,
        /** Only snapshots show it. */
        SILENT,
        /** Results are wrong, too. */
        VISIBLE
    }

    /** @param freezes whether its snapshots are written while it goes on */
    public ErraticService(ReplicatedService service, boolean freezes) {
        super(service);
        this.freezes = freezes;
    }

    public void corrupt(Corruption how) {
        corruption = how;
    }

    /** Sets what the service declares. No result depends on it. */
    public void declare(int setting) {
        this.setting = setting;
    }

    @Override
    public Map<String, String> declarations(int serviceVersion) {
        return Map.of("setting", String.valueOf(setting), "version", String.valueOf(serviceVersion));
    }

    public boolean isCorrupt() {
        return corruption != Corruption.NONE;
    }

    @Override
    public boolean mayWatch(ClientId client, KeyRange range) {
        return true;
    }

    @Override
    public byte[] execute(Operation operation) throws Exception {
        return asSeen(wrapped().execute(operation));
    }

    @Override
    public ReadResult read(Operation operation) throws Exception {
        ReadResult right = wrapped().read(operation);
        return corruption == Corruption.VISIBLE ? ReadResult.of(asSeen(right.value())) : right;
    }

    @Override
    public void migrateToVersion(int next) throws Exception {
        super.migrateToVersion(next);
        version = next;
    }

    private byte[] asSeen(byte[] result) {
        return corruption == Corruption.VISIBLE ? Arrays.copyOf(result, result.length + 1) : result;
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        wrapped().snapshot(out);
        out.writeUTF(corruption.name());
    }

    @Override
    public Optional<StateView> freeze() throws IOException {
        if (!freezes) {
            return Optional.empty();
        }
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        try (SnapshotWriter out = new SnapshotWriter(copy, version)) {
            snapshot(out);
        }
        return Optional.of(copy::writeTo);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        version = in.serviceVersion();
        wrapped().restore(in);
        corruption = Corruption.valueOf(in.readUTF());
    }
}
