package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replica goes on from a state that an earlier release kept, and still knows what it has answered. */
class StoredStatesTest {
    private static final Limits LIMITS =
            Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 8).with(Limit.WINDOW, 16);

    private static Bytes stored(Protocol protocol) throws IOException {
        Properties states = new Properties();
        try (InputStream in = StoredStatesTest.class.getResourceAsStream("stored-states-4e7a5d6.properties")) {
            states.load(in);
        }
        return Bytes.fromHex(states.getProperty(protocol.name()));
    }

    /** @param session the one session that the state knows, and {@code number} its last request */
    @ParameterizedTest
    @CsvSource({"PBFT, 200, 00066357c06e087c, 176", "MINBFT, 176, 00066357bf00e1cf, 145"})
    void theStateIsRestored(Protocol protocol, long at, String session, long number) throws IOException {
        ConfigAndKeys cluster = ConfigAndKeys.of(protocol, protocol == Protocol.PBFT ? 4 : 3, 1, LIMITS)
                .atLevel(1);
        TestUsigs.Counter usig = TestUsigs.of(0);
        ReplicaCore replica = ReplicaCore.create(
                cluster.config(),
                cluster.replica(0),
                new Nothing(),
                Optional.of(new ReplicaUsig(usig, TestUsigs.VERIFIER)).filter(own -> protocol == Protocol.MINBFT));
        SequenceNumber position = new SequenceNumber(at);
        StateImage state = new StateImage.Builder(Bookkeeping.of(stored(protocol)), Optional.empty()).build();
        TreeMap<SequenceNumber, StateImage> states = new TreeMap<>();
        states.put(position, state);

        List<Effect> effects = replica.protocol()
                .handle(new Event.Recovered(states, List.of(proof(cluster, position, state)), false, false));
        Effect.InstallState install = effects.stream()
                .filter(Effect.InstallState.class::isInstance)
                .map(Effect.InstallState.class::cast)
                .findFirst()
                .orElseThrow();
        replica.protocol().handle(replica.service().install(install));

        assertThat(replica.protocol().status().executed()).isEqualTo(position);
        Request again = new Request(new RequestId(new ClientId(0), Long.parseLong(session, 16), number), Bytes.EMPTY);
        assertThat(replica.protocol()
                        .handle(new Event.Received(cluster.clientSealer(0).seal(again))))
                .as("it was executed, so it is only answered")
                .anyMatch(Effect.SendToClient.class::isInstance);
    }

    private static Verified<? extends Message> proof(ConfigAndKeys cluster, SequenceNumber at, StateImage state) {
        ClusterConfig config = cluster.config();
        List<StreamPosition> streams =
                Collections.nCopies(config.usig().isPresent() ? config.n() : 0, StreamPosition.FIRST);
        List<Signed<Checkpoint>> checkpoints = new ArrayList<>();
        for (int i = 0; i < config.protocol().quorum(config.n()); i++) {
            checkpoints.add(cluster.replicaSealer(i)
                    .seal(new Checkpoint(new ReplicaId(i), at, state.root(at), streams))
                    .signed());
        }
        return cluster.replicaSealer(0).seal(new Stable(new ReplicaId(0), new StableCertificate(checkpoints)));
    }

    private static final class Nothing implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) {
            throw new AssertionError("it has executed that: " + operation);
        }

        @Override
        public void snapshot(SnapshotWriter out) {
            // It has no state.
        }

        @Override
        public void restore(SnapshotReader in) {
            // Nor had it one.
        }
    }
}
