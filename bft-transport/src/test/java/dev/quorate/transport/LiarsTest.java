package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whoever vouches for a wrong state is named by the others, not only by itself. */
class LiarsTest {
    private static final int LIAR = 3;

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Counter::new)
            .limit(Limit.CHECKPOINT_INTERVAL, 2)
            .limit(Limit.WINDOW, 4)
            .manualStart()
            .build();

    /** Counts like the others, and lies about something. */
    private static final class Liar implements ReplicatedService {
        private final Counter counter = new Counter();
        private final Lie lie;
        private long writes;

        private Liar(Lie lie) {
            this.lie = lie;
        }

        @Override
        public byte[] execute(Operation operation) {
            byte[] result = counter.execute(operation);
            return lie == Lie.RESULTS ? Counter.add(-1) : result;
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            if (lie == Lie.STATE) {
                out.writeLong(--writes);
            } else {
                counter.snapshot(out);
            }
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            counter.restore(in);
        }
    }

    enum Lie {
        STATE,
        RESULTS
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName(
            "G2 a replica with a wrong state or wrong results is named by the others, and by the status that clients get")
    @Tag("long")
    void g2AWrongStateIsNamedByTheOthers(Lie lie) {
        cluster.start(LIAR, new Liar(lie));
        cluster.startAll();
        BftClient client = cluster.client(0);
        eventually().until(() -> {
            client.invoke(Counter.add(1)).join();
            return cluster.replica(0).status().faulty().equals(List.of(new ReplicaId(LIAR)));
        });
        assertThat(Patience.inspect(client, 0).faulty()).containsExactly(new ReplicaId(LIAR));
    }
}
