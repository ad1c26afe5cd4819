package dev.quorate.core.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.protocol.ClientProtocol;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.message.WatchReply.Report;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The position of a call that does not wait. Replica 0 lags or lies: it answers first, and is at position 10. The others are at 50. */
class WatchPositionTest {
    private static final ClientId SELF = new ClientId(0);

    private ConfigAndKeys cluster;
    private ClientProtocol client;
    private final List<Long> told = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"MINBFT, 3, false, true", "MINBFT, 3, false, false", "PBFT, 4, true, true", "PBFT, 4, true, false"})
    void oneReplicaCannotHoldThePositionBack(Protocol protocol, int replicas, boolean fastReads, boolean isFirst) {
        open(protocol, replicas, fastReads, isFirst);
        for (int replica = 1; replica < replicas; replica++) {
            reports(replica, 50);
        }
        assertThat(told).containsExactly(50L);
    }

    @Test
    void replicasThatAgreeNeedNotWaitForTheLast() {
        open(Protocol.MINBFT, 3, false, true);
        reports(1, 10);
        assertThat(told).containsExactly(10L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSilentReplicaCostsOneRetry(boolean isFirst) {
        open(Protocol.MINBFT, 3, false, isFirst);
        reports(1, 50);
        on(new ClientEvent.TimerFired(new ClientTimer(ClientTimer.Kind.WATCH, 1)));
        assertThat(told).containsExactly(10L);
    }

    @Test
    void aReplicaWithoutAChannelCostsNothing() {
        open(Protocol.MINBFT, 3, false, true);
        on(new ClientEvent.Disconnected(new ReplicaId(2)));
        reports(1, 50);
        assertThat(told).containsExactly(10L);
    }

    /** @param isFirst whether the call asks for a first position, or for the changes after position 10 */
    private void open(Protocol protocol, int replicas, boolean fastReads, boolean isFirst) {
        cluster = ConfigAndKeys.of(protocol, replicas, 1, Limits.defaults(), fastReads);
        client = new ClientProtocol(cluster.config(), SELF, 7, cluster.clientSealer(0));
        Optional<SequenceNumber> after = isFirst ? Optional.empty() : Optional.of(new SequenceNumber(10));
        on(new ClientEvent.Watch(1, KeyRange.withPrefix(Bytes.EMPTY), after, Duration.ZERO));
        reports(0, 10);
    }

    private void reports(int replica, long executed) {
        SequenceNumber at = new SequenceNumber(executed);
        Report report = new Report(new SequenceNumber(10), List.of(), at, at);
        WatchReply reply = new WatchReply(new ReplicaId(replica), new RequestId(SELF, 7, 1), report);
        on(new ClientEvent.WatchReplyReceived(cluster.replicaSealer(replica).seal(reply)));
    }

    private void on(ClientEvent event) {
        for (ClientEffect effect : client.handle(event, 0)) {
            if (effect instanceof ClientEffect.Watched watched) {
                told.add(watched.changes().position().value());
            }
        }
    }
}
