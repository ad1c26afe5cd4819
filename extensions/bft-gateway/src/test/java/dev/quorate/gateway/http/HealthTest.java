package dev.quorate.gateway.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.Identity;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectService;
import dev.quorate.testing.Patience;
import dev.quorate.testing.SshAgent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The probes of a gateway before real replicas. */
@Tag("long")
class HealthTest {
    public interface Bell {
        default void ring() {}
    }

    static final class Silent implements Bell {}

    @AutoClose
    private final TestCluster cluster = TestCluster.of(() -> ObjectService.of(Bell.class, Silent::new))
            .replicas(4)
            .clients(2)
            .eachReplica((builder, number) -> builder.localReaders(Set.of(new ClientId(0))))
            .open();

    private static void await(Health health, String readiness) {
        Patience.eventually().pollInterval(Duration.ofSeconds(1)).until(() -> {
            health.check();
            return (health.whyNotReady().orElse("is ready")
                            + health.whyNotReadable().orElse(", is readable"))
                    .matches(readiness);
        });
    }

    /** The chosen replica's status comes from a replica that hears no peer, because a test cannot cut only those links. */
    @Test
    void aGatewayWhoseReplicaIsCutOffIsReadableButNotReady() {
        cluster.isolate(3);
        cluster.await("no quorum", () -> cluster.replica(3).recentStatus().health() == ReplicaHealth.NO_QUORUM);
        AtomicReference<ReplicaStatus> cutOff =
                new AtomicReference<>(cluster.replica(3).recentStatus());
        cluster.reconnect(3);
        BftClient client = cluster.client(0);
        BftClient probed = new ClientView(client) {
            @Override
            public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
                var answers = new TreeMap<>(client.inspect());
                Optional.ofNullable(cutOff.get()).ifPresent(old -> answers.put(old.replica(), completedFuture(old)));
                return answers;
            }

            @Override
            public CompletableFuture<MapChanges> watch(KeyRange range) {
                throw new AssertionError("local reads would wait for this position");
            }

            @Override
            public CompletableFuture<byte[]> invoke(byte[] operation) {
                throw new AssertionError("local reads would wait for this call");
            }
        };
        Health health = new Health(probed, Optional.of(new LocalSource(client.readingFrom(3), 3)), () -> 0);

        await(health, "reads from replica 3 may be old: it hears too few voting replicas, is readable");
        cutOff.set(null);
        await(health, "is ready, is readable");
    }

    @Test
    void aGatewayThatMayNotReadLocallyIsNotReady() {
        BftClient client = cluster.client(1);
        await(
                new Health(client, Optional.of(new LocalSource(client.readingFrom(3), 3)), () -> 0),
                "replica 3 does not allow.*");
    }

    @Test
    void anIdleGatewayIsNotReadyWhileItsSignerLacksTheKey(@TempDir Path folder) throws Exception {
        try (SshAgent agent = SshAgent.start(folder)) {
            ExternalKey key = ExternalKey.find(agent.newKey("gateway"));
            PublicKey admitted = new PublicKey(cluster.config().signatureScheme(), key.publicKey());
            cluster.change(change -> change.addClient(new ClientId(2), admitted));
            try (BftClient client = BftClient.connect(cluster.config(), new Identity(key.asPrivateKey()))) {
                Health health = new Health(client, Optional.empty(), () -> 0);
                await(health, "is ready, is readable");
                agent.run("ssh-add", "-D");
                await(health, ".*ssh-agent.*");
                agent.restart();
                await(health, "is ready, is readable");
                assertThat(health.failure()).isEmpty();
            }
        }
    }

    @Test
    void aGatewayWhoseKeyWasRevokedWhileItWasAwayFails() throws Exception {
        var before = cluster.config();
        Identity revoked = cluster.folder().clientIdentity(before, 1);
        cluster.change(change -> change.removeClient(new ClientId(1)));
        cluster.awaitCaughtUp();
        try (BftClient client = BftClient.connect(before, revoked)) {
            await(new Health(client, Optional.empty(), () -> 0), ".*admit this client's key.*");
        }
    }
}
