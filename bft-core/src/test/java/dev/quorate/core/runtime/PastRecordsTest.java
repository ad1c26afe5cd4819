package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.wire.Pasts;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a replica's trusted counter has certified takes up its places in every epoch, so it may not be lost. */
class PastRecordsTest {
    private static final ReplicaId SELF = new ReplicaId(1);

    private final ConfigAndKeys first = ConfigAndKeys.of(Protocol.MINBFT, 3, 1, Limits.defaults());
    private final EndedEpochs epochs = new EndedEpochs(first);
    private final TestUsigs.Counter usig = TestUsigs.of(1);
    private final Sealer own = first.replicaSealer(1);
    private final List<Verified<MinViewChange>> said = List.of(leave(own, 1, 1), leave(own, 1, 2), leave(own, 1, 3));

    @TempDir
    private Path directory;

    private static Verified<MinViewChange> leave(Sealer sealer, int replica, int view) {
        return sealer.seal(new MinViewChange(new ReplicaId(replica), new View(view)));
    }

    private ReplicaLifecycle start() throws IOException {
        return new TestPlatform(usig).open(first.config(), first.replica(1), FileStore.in(directory), true);
    }

    private static void persist(ReplicaLifecycle replica, List<Verified<MinViewChange>> records) throws IOException {
        RealUsigs.persist(replica, 500, records.stream().map(Verified::frame).toList());
    }

    private static void end(ReplicaLifecycle replica, Verified<Handover> how, List<Verified<? extends Message>> past)
            throws IOException {
        replica.nextEpoch(EndedEpochs.end(how, past, false));
    }

    private List<Verified<? extends Message>> pasts() {
        List<Verified<? extends Message>> all = new ArrayList<>();
        said.forEach(
                one -> all.add(Pasts.of(one, SELF, epochs.now().config().epoch().code())));
        return all;
    }

    /** The others have ended the epoch without it. */
    @Test
    void aReplicaThatStartsWithANewerFileKnowsWhatItHasCertified() throws IOException {
        Sealer other = first.replicaSealer(2);
        try (ReplicaLifecycle replica = start()) {
            persist(replica, said);
            persist(replica, List.of(leave(other, 2, 1), leave(other, 2, 2), leave(other, 2, 3), leave(other, 2, 4)));
        }
        epochs.change(3);

        try (ReplicaLifecycle replica =
                new TestPlatform(usig).open(epochs.now().config(), first.replica(1), FileStore.in(directory), false)) {
            assertThat(replica.takeFirstEvent().records()).isEqualTo(pasts());
        }
    }

    @Test
    void whatWasTakenAlongIsThereAfterARestart() throws IOException {
        Verified<Handover> renewal = epochs.renew();
        try (ReplicaLifecycle replica = start()) {
            end(replica, renewal, pasts());
        }
        try (ReplicaLifecycle replica = start()) {
            assertThat(replica.takeFirstEvent().records()).isEqualTo(pasts());
        }
    }

    /** The records of a group are durable one after the other. */
    @Test
    void soItIsIfTheReplicaStoppedBeforeItWasWrittenAnew() throws IOException {
        Verified<Handover> renewal = epochs.renew();
        try (ReplicaLifecycle replica = start()) {
            persist(replica, said);
            persist(replica, List.of(leave(first.replicaSealer(2), 2, 1)));
            end(replica, renewal, List.of());
        }
        try (ReplicaLifecycle replica = start()) {
            assertThat(replica.takeFirstEvent().records())
                    .as("its own only: the others have theirs")
                    .isEqualTo(pasts());
        }
    }

    /** Each epoch quotes what was said, not what the epoch before made of it. */
    @Test
    void itStaysTheSameThroughSeveralEpochs() throws IOException {
        Verified<Handover> renewal = epochs.renew();
        List<Verified<? extends Message>> once = pasts();
        Verified<Handover> another = epochs.renew();
        try (ReplicaLifecycle replica = start()) {
            end(replica, renewal, once);
            end(replica, another, List.of());
        }
        try (ReplicaLifecycle replica = start()) {
            List<Verified<? extends Message>> records = replica.takeFirstEvent().records();
            assertThat(records).isEqualTo(pasts());
            assertThat(records.stream().map(Verified::message))
                    .allSatisfy(past -> assertThat(past).isInstanceOf(MinPast.class));
        }
    }
}
