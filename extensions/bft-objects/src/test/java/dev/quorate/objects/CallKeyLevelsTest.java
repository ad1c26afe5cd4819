package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.OldLevels;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls with a key, from a client whose configuration is at level 2. */
@Tag("long")
class CallKeyLevelsTest {
    private static final CallKey KEY = new CallKey("once");

    public interface Counter {
        long add(long amount);
    }

    public interface CounterLater {
        CompletableFuture<Long> add(long amount);
    }

    static final class Sum implements Counter {
        private long sum;

        @Override
        public long add(long amount) {
            sum += amount;
            return sum;
        }
    }

    private static TestCluster atLevel2(Protocol protocol) {
        return OldLevels.open(
                TestCluster.of(() -> ObjectService.of(Counter.class, Sum::new))
                        .protocol(protocol)
                        .clients(1),
                2);
    }

    private static void allowKeys(TestCluster cluster) {
        cluster.change(ClusterChange::raiseLevel);
        cluster.change(change -> change.limit(Limit.KEYED_CALL_MIB, 1));
    }

    private static Counter counter(BftClient client) {
        return ObjectClient.of(Counter.class, client);
    }

    private static CounterLater later(BftClient client) {
        return ObjectClient.of(Counter.class, CounterLater.class, client);
    }

    @ParameterizedTest
    @EnumSource
    void atLevel2AKeyedCallIsRefusedAndChangesNothing(Protocol protocol) {
        try (TestCluster cluster = atLevel2(protocol)) {
            BftClient client = cluster.client(0);

            assertThatThrownBy(() -> counter(KEY.on(client)).add(1))
                    .hasMessageContaining("upgrade level DIR 8")
                    .isInstanceOfSatisfying(
                            InvocationException.class,
                            e -> assertThat(e.reason()).isEqualTo(InvocationException.Reason.REFUSED));

            allowKeys(cluster);
            assertThat(KEY.outcome(client).join()).isEmpty();
            assertThat(counter(KEY.on(client)).add(10)).isEqualTo(10);
        }
    }

    @ParameterizedTest
    @EnumSource
    void afterTheRaiseAKeyedCallKeepsItsTurn(Protocol protocol) throws IOException {
        try (TestCluster cluster = atLevel2(protocol)) {
            ClusterConfig old = cluster.config();
            allowKeys(cluster);
            // A running replica could bring the client up to date before its calls.
            cluster.stopAll();

            try (BftClient client = cluster.folder().connect(old, 0)) {
                CompletableFuture<Long> keyed = later(KEY.on(client)).add(1);
                CompletableFuture<Long> plain = later(client).add(10);
                assertThat(client.cluster().versions().level()).isEqualTo(2);
                cluster.startAll();

                assertThat(keyed.join()).isEqualTo(1);
                assertThat(plain.join()).isEqualTo(11);
                assertThat(counter(KEY.on(client)).add(1)).as("a repetition").isEqualTo(1);
            }
        }
    }
}
