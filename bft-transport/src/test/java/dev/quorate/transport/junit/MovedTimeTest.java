package dev.quorate.transport.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.StateMap;
import dev.quorate.junit.TestCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class MovedTimeTest {
    private static final Duration MONTH = Duration.ofDays(30);

    private static final class Time extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return ByteBuffer.allocate(Long.BYTES)
                    .putLong(operation.time().toEpochMilli())
                    .array();
        }
    }

    private static Instant now(TestCluster cluster) {
        return Instant.ofEpochMilli(
                ByteBuffer.wrap(cluster.client(0).invoke(new byte[1]).join()).getLong());
    }

    @ParameterizedTest
    @EnumSource
    void theAgreedTimeMovesAndTimersStillReplaceAPrimary(Protocol protocol) {
        try (TestCluster cluster = TestCluster.of(Time::new).protocol(protocol).open()) {
            Instant start = now(cluster);
            cluster.advance(MONTH);
            assertThat(now(cluster)).isAfterOrEqualTo(start.plus(MONTH));

            int backup = (cluster.primary() + 1) % cluster.config().n();
            cluster.kill(backup);
            cluster.advance(MONTH);
            cluster.startAll();
            cluster.kill(cluster.primary()); // Now the quorum needs the replica that has missed the move.

            assertThat(now(cluster)).isBetween(start.plus(MONTH.multipliedBy(2)), start.plus(MONTH.multipliedBy(3)));
            assertThatThrownBy(() -> cluster.advance(MONTH.negated())).hasMessageContaining("never goes back");
        }
    }
}
