package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotPart;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A service wrote its state in 66 000 parts. Replicas kept it, but its manifest was too long for a message: a replica that
 * was behind never caught up again.
 */
@Tag("slow")
class ManyPartsTest {
    private static final int PARTS = 66_000;

    private final ConfigAndKeys keys = ConfigAndKeys.pbft(4);
    private final List<Sealer> sealers =
            IntStream.range(0, 4).mapToObj(keys::replicaSealer).toList();
    private final MessageValidator validator = new MessageValidator(keys.config(), new PbftRules(keys.config()));
    private final PbftReplica replica =
            new PbftReplica(keys.config(), new ReplicaId(2), keys.replicaSealer(2), false, new PbftParts());

    @Test
    @Tag("long")
    void aStateOfManyPartsIsFetched() throws IOException {
        StateImage image = new ServiceRunner(new ManyParts(), CallRules.newest(), 0)
                .takeSnapshot(new Effect.TakeSnapshot(Steps.seq(64), Bookkeeping.of(Bytes.wrap(new byte[20]))))
                .write()
                .image();
        assertThat(image.chunks()).hasSize(1 + PARTS);
        Deque<Effect> effects = new ArrayDeque<>(replica.handle(new Event.Started(Bytes.EMPTY)));
        effects.addAll(replica.handle(new Event.Received(stable(image))));
        StateImage installed = null;
        while (!effects.isEmpty()) {
            Effect effect = effects.remove();
            if (effect instanceof Effect.Send send && send.message().message() instanceof FetchState fetch) {
                effects.addAll(replica.handle(answer(send.to(), fetch, image)));
            } else if (effect instanceof Effect.InstallState install) {
                installed = install.image();
            } else if (effect instanceof Effect.StartTimer timer && installed == null) {
                effects.addAll(replica.handle(new Event.TimerFired(timer.timer())));
            }
        }
        assertThat(installed).isNotNull();
        assertThat(installed.manifest()).isEqualTo(image.manifest());
        assertThat(installed.service().readAllBytes()).hasSize(PARTS * Integer.BYTES);
    }

    private Verified<Stable> stable(StateImage image) {
        List<Signed<Checkpoint>> checkpoints = IntStream.of(0, 1, 3)
                .mapToObj(i -> keys.replicaSealer(i)
                        .seal(new Checkpoint(new ReplicaId(i), Steps.seq(64), image.root(Steps.seq(64))))
                        .signed())
                .toList();
        return keys.replicaSealer(0).seal(new Stable(new ReplicaId(0), new StableCertificate(checkpoints)));
    }

    private Event answer(ReplicaId source, FetchState fetch, StateImage image) {
        StatePart part = new StatePart(source, Steps.seq(64), fetch.part(), image.part(fetch.part()));
        Bytes frame = sealers.get(source.value()).seal(part).frame();
        Validation validation = validator.validate(frame, new Peer.OfReplica(source));
        assertThat(validation).isInstanceOf(Validation.Accepted.class);
        return new Event.Received(((Validation.Accepted) validation).message());
    }

    private static final class ManyParts implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) {
            return new byte[0];
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            for (int i = 0; i < PARTS; i++) {
                out.writePart(SnapshotPart.of(
                        ByteBuffer.allocate(Integer.BYTES).putInt(i).array()));
            }
        }

        @Override
        public void restore(SnapshotReader in) {}
    }
}
