package dev.quorate.core.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Both drivers on a transport that knows nothing of the protocols. */
class MemoryClusterTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ConfigAndKeys keys = ConfigAndKeys.of(
            Protocol.PBFT,
            4,
            1,
            Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8));
    private final MemoryCluster cluster = new MemoryCluster();
    private final List<ReplicaDriver> replicas = new ArrayList<>();
    private final List<ClientEffect> outcomes = new ArrayList<>();
    private ClientDriver client;

    @BeforeEach
    void start() throws IOException {
        for (int id = 0; id < 4; id++) {
            replicas.add(cluster.start(new ReplicaSetup(
                    keys.config(),
                    keys.replica(id),
                    new Counter(),
                    ReplicaObserver.NONE,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    true,
                    ReplicaFiles.NONE,
                    false,
                    Set.of())));
        }
        client = cluster.connect(keys.config(), keys.client(0), outcomes::add);
    }

    private void assertCounts(long ticket, int count) {
        client.handle(new ClientEvent.Invoke(ticket, Bytes.EMPTY));
        cluster.run(SECOND);
        assertThat(outcomes).contains(new ClientEffect.Complete(ticket, Result.ok(Bytes.wrap(new byte[] {(byte) count
        }))));
    }

    @Test
    void theClusterServesAndBecomesReady() {
        for (int count = 1; count <= 5; count++) {
            assertCounts(count, count);
        }

        assertThat(replicas).map(ReplicaDriver::recentStatus).allSatisfy(status -> {
            assertThat(status.stable()).isEqualTo(new SequenceNumber(4));
            assertThat(status.health()).isEqualTo(ReplicaHealth.READY);
            assertThat(ClusterHealth.mayStop(keys.config(), status)).isTrue();
        });
    }

    @Test
    void itOutlivesItsPrimary() {
        assertCounts(1, 1);
        replicas.get(0).end();
        client.handle(new ClientEvent.Invoke(2, Bytes.EMPTY));
        cluster.run(SECOND.multipliedBy(7));

        assertCounts(3, 3);
        assertThat(replicas.get(1).recentStatus().view()).isEqualTo(new View(1));
        assertThat(ClusterHealth.mayStop(keys.config(), replicas.get(1).recentStatus()))
                .isFalse();
    }

    @Test
    void replicasAndTheClientFollowIntoTheNextEpoch() {
        assertCounts(1, 1);
        change(2, 2);
        cluster.run(SECOND);

        assertCounts(3, 2);
        assertThat(replicas).allMatch(replica -> replica.recentStatus().epoch() == 1);
    }

    @Test
    void healthDoesNotFlapUnderLoadOrWhenEpochsChange() {
        assertCounts(1, 1);
        long ticket = 1;
        for (int epoch = 1; epoch <= 3; epoch++) {
            change(++ticket, epoch + 1);
            for (int i = 0; i < 10; i++) {
                client.handle(new ClientEvent.Invoke(++ticket, Bytes.EMPTY));
                cluster.run(Duration.ofMillis(60));
                Map<ReplicaId, ReplicaStatus> statuses = replicas.stream()
                        .map(ReplicaDriver::recentStatus)
                        .collect(Collectors.toMap(ReplicaStatus::replica, status -> status));
                assertThat(ClusterHealth.of(cluster.config(), statuses).state()).isEqualTo(ClusterHealth.State.HEALTHY);
            }
            assertThat(cluster.config().epoch().number()).isEqualTo(epoch);
        }
    }

    private void change(long ticket, int depth) {
        ClusterConfig inForce = cluster.config();
        ClusterConfig next =
                ClusterChange.of(inForce).limit(Limit.PIPELINE_DEPTH, depth).next();
        List<Identity> signers = IntStream.range(0, 4).mapToObj(keys::replica).toList();
        client.handle(new ClientEvent.Invoke(
                ticket, SignedChange.of(inForce, next, signers).encode(), Request.Kind.CHANGE));
    }

    private static final class Counter implements ReplicatedService {
        private byte count;

        @Override
        public byte[] execute(Operation operation) {
            return new byte[] {++count};
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            out.write(count);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            count = (byte) in.read();
        }
    }
}
