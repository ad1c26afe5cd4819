package dev.quorate.core.smr.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.Result;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A fast read that outlasts the client's retry. */
class SlowReadTest {
    private final ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, 4, 1, Limits.defaults());
    private final ClusterConfig config =
            keys.config().toBuilder().fastReads(true).build();

    private List<Effect> effectsOf(ReplicaCore replica, Event event, Class<? extends Effect> kind) {
        return replica.protocol().handle(event).stream()
                .filter(kind::isInstance)
                .toList();
    }

    @Test
    void itIsSentAgainButNeitherOrderedNorRunTwice() {
        ClientCore client = ClientCore.create(config, keys.client(0), 1);
        ReplicaCore replica = ReplicaCore.create(
                config,
                keys.replica(1),
                new MapService() {
                    @Override
                    protected byte[] execute(Operation operation, StateMap state) {
                        return new byte[0];
                    }
                },
                Optional.empty());
        replica.protocol().handle(new Event.Started(Bytes.wrap(new byte[32])));
        config.replicas().forEach(peer -> client.protocol().handle(new ClientEvent.Connected(peer.id()), 0));
        List<ClientEffect> first = client.protocol().handle(new ClientEvent.Read(1, Bytes.EMPTY), 0);
        Verified<Read> read = sent(first);

        assertThat(sent(client.protocol()
                        .handle(new ClientEvent.TimerFired(new ClientTimer(ClientTimer.Kind.READ, 1)), 500_000_000)))
                .isEqualTo(read);
        assertThat(effectsOf(replica, new Event.Received(read), Effect.Read.class))
                .hasSize(1);
        assertThat(effectsOf(replica, new Event.Received(read), Effect.Read.class))
                .isEmpty();
        Event done = new Event.ReadDone(read.message().id(), SequenceNumber.ZERO, Result.ok(Bytes.EMPTY));
        assertThat(effectsOf(replica, done, Effect.SendToClient.class)).hasSize(1);
        assertThat(replica.protocol().handle(new Event.Received(read)))
                .as("the answer may be lost, so the client hears that it has to order the read")
                .singleElement()
                .isInstanceOf(Effect.SendToClient.class);
    }

    private static Verified<Read> sent(List<ClientEffect> effects) {
        assertThat(effects).noneMatch(ClientEffect.Send.class::isInstance);
        return effects.stream()
                .filter(ClientEffect.SendToAll.class::isInstance)
                .map(effect -> ((ClientEffect.SendToAll) effect).message().as(Read.class))
                .findFirst()
                .orElseThrow();
    }
}
