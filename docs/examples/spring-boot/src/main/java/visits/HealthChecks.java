package visits;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class HealthChecks {
    private volatile boolean isClientClosed;

    @Bean
    HealthIndicator replicaLive(Replica replica) {
        return () -> {
            ReplicaHealth health = replica.recentStatus().health();
            return upIf(!health.needsRestart(), health.label());
        };
    }

    @Bean
    HealthIndicator replicaReady(Replica replica) {
        return () -> {
            ReplicaHealth health = replica.recentStatus().health();
            return upIf(health.isReady(), health.label());
        };
    }

    @Bean
    HealthIndicator clientLive() {
        return () -> isClientClosed ? upIf(false, "closed") : upIf(true, "open");
    }

    @Bean
    HealthIndicator clientReady(BftClient client) {
        return () -> {
            Map<ReplicaId, ReplicaStatus> answers = new HashMap<>();
            client.inspect().forEach((replica, answer) -> {
                try {
                    answers.put(replica, answer.join());
                } catch (CompletionException e) {
                    if (e.getCause() instanceof InvocationException failure && failure.reason() == Reason.CLOSED) {
                        isClientClosed = true;
                    }
                }
            });
            ClusterHealth health = ClusterHealth.of(client.cluster(), answers);
            return upIf(health.isAvailable(), health.state().label());
        };
    }

    private static Health upIf(boolean isUp, String state) {
        return (isUp ? Health.up() : Health.down()).withDetail("state", state).build();
    }
}
