package dev.quorate.sample.guide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The code of docs/build/watching.md. */
class WatchingGuideTest {

    private static final class Registry extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            state.put(operation.bytes(), Bytes.EMPTY);
            return new byte[0];
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            return client.value() == 0;
        }
    }

    @Test
    void aClientIsToldOfNewNames() throws Exception {
        try (TestCluster cluster = TestCluster.of(Registry::new).replicas(1).open();
                BftClient client = cluster.connect(0);
                BftClient other = cluster.connect(1)) {
            KeyRange range = KeyRange.withPrefix(Bytes.wrap("org.".getBytes(UTF_8)));
            SequenceNumber position = client.watch(range).get().position();

            other.invoke("org.example".getBytes(UTF_8)).get();
            other.invoke("com.example".getBytes(UTF_8)).get();
            other.invoke("org.quorate".getBytes(UTF_8)).get();

            List<String> names = new ArrayList<>();
            while (names.size() < 2) {
                MapChanges told =
                        client.watch(range, position, Duration.ofMinutes(1)).get();
                if (told.hasGap()) {
                    throw new IllegalStateException("changes were missed: read the range again");
                }
                for (MapChanges.Change change : told.changes()) {
                    names.add(new String(change.key().toArray(), UTF_8));
                }
                position = told.position();
            }

            assertThat(names).containsExactly("org.example", "org.quorate");
            assertThatThrownBy(other.watch(range)::get).hasMessageContaining("does not allow");
        }
    }
}
