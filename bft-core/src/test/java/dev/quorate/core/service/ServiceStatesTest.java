package dev.quorate.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateView;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How a service's state is written and restored. */
class ServiceStatesTest {
    private static final SequenceNumber AT = new SequenceNumber(4);

    private final List<String> calls = new ArrayList<>();
    private boolean freezes;

    private final ServiceRunner runner = new ServiceRunner(
            new ReplicatedService() {
                @Override
                public byte[] execute(Operation operation) {
                    return new byte[0];
                }

                @Override
                public void snapshot(SnapshotWriter out) throws IOException {
                    out.writeByte(1);
                }

                @Override
                public Optional<StateView> freeze() {
                    return Optional.<StateView>of(new StateView() {
                                @Override
                                public void write(SnapshotWriter out) throws IOException {
                                    out.writeByte(2);
                                }

                                @Override
                                public void close() {
                                    calls.add("close");
                                }
                            })
                            .filter(view -> freezes);
                }

                @Override
                public void restore(SnapshotReader in) {
                    calls.add("restore");
                }
            },
            CallRules.newest(),
            0);

    private StateImage write() throws IOException {
        ServiceRunner.PendingSnapshot pending =
                runner.takeSnapshot(new Effect.TakeSnapshot(AT, Bookkeeping.of(Bytes.EMPTY)));
        StateImage image = pending.write().image();
        pending.close();
        return image;
    }

    private boolean restores(SequenceNumber at, StateImage image) throws IOException {
        calls.clear();
        assertThat(runner.install(new Effect.InstallState(at, image))).isEqualTo(new Event.StateInstalled(at));
        return calls.contains("restore");
    }

    private void execute(SequenceNumber at) {
        runner.execute(new Effect.Execute(at, List.of()), portion -> {});
    }

    @Test
    void aFrozenViewIsWrittenInPlaceOfTheServiceAndThenClosed() throws IOException {
        assertThat(write().service()).hasBinaryContent(new byte[] {1});

        freezes = true;

        assertThat(write().service()).hasBinaryContent(new byte[] {2});
        assertThat(calls).containsExactly("close");
    }

    @Test
    void aStateIsRestoredUnlessTheServiceHasJustThatOne() throws IOException {
        StateImage other = TestImages.of(Bytes.EMPTY, Bytes.EMPTY);
        assertThat(restores(AT, other)).isTrue();
        StateImage own = write();
        assertThat(restores(AT, own)).isFalse();
        assertThat(restores(AT, other)).isTrue();

        execute(AT.next());
        assertThat(restores(AT, other)).isTrue();
        execute(AT.next());
        assertThat(restores(AT.next(), other)).isTrue();
    }
}
