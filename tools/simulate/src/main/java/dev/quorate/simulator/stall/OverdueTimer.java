package dev.quorate.simulator.stall;

import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.timer.Timer;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;

/** A service with one timer, which is overdue as soon as the call {@code set} has set it. */
public final class OverdueTimer implements ReplicatedService, TimerSource {
    static final Bytes SET = Bytes.wrap("set".getBytes(StandardCharsets.UTF_8));

    private boolean isSet;
    private boolean hasFired;

    public boolean hasFired() {
        return hasFired;
    }

    @Override
    public byte[] execute(Operation call) {
        isSet |= call.bytes().equals(SET);
        return new byte[0];
    }

    @Override
    public Optional<TimerSource> timerSource() {
        return Optional.of(this);
    }

    @Override
    public Optional<Timer> earliest() {
        return isSet ? Optional.of(new Timer(SET, Instant.ofEpochSecond(1), new ClientId(0))) : Optional.empty();
    }

    @Override
    public void remove(Operation timer) {
        isSet = false;
    }

    @Override
    public void fire(Operation timer) {
        hasFired = true;
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        out.writeBoolean(isSet);
        out.writeBoolean(hasFired);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        isSet = in.readBoolean();
        hasFired = in.readBoolean();
    }
}
