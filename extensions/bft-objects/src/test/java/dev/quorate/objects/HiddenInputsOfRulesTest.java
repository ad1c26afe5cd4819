package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What a watcher gets if its permission changes with a timer or within a batch, or if other clients watch, too. */
class HiddenInputsOfRulesTest {
    private static final KeyRange NOTES = KeyRange.withPrefix(text("n"));

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static List<String> shown(MapChanges told) {
        return told.changes().stream()
                .map(change -> new String(change.key().toArray(), StandardCharsets.UTF_8) + "="
                        + new String(change.value().orElse(Bytes.EMPTY).toArray(), StandardCharsets.UTF_8))
                .toList();
    }

    /** Nobody may watch while the timer is pending. */
    private static final class Embargo extends MapService {
        private final MapTimers timers = new MapTimers(this, Bytes.fromHex("fe"), (timer, state) -> {});

        @Override
        protected byte[] execute(Operation operation, StateMap state) throws Exception {
            if (operation.asString().equals("embargo")) {
                timers.set(operation, state, text("embargo"), operation.time().plusSeconds(60));
            } else {
                state.put(text("note"), operation.bytes());
            }
            return new byte[0];
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            return timers.deadline(state, text("embargo")).isEmpty();
        }
    }

    @Test
    void theEndOfAMapTimerDoesNotOpenThePast() {
        LocalClient client = LocalClient.of(new Embargo());
        for (String operation : List.of("embargo", "secret", "plain")) {
            client.invoke(text(operation).toArray()).join();
        }
        assertThat(client.watch(NOTES)).isCompletedExceptionally();
        client.advance(Duration.ofMinutes(2));

        assertThat(shown(client.watch(NOTES, SequenceNumber.ZERO, Duration.ZERO).join()))
                .doesNotContain("note=secret");
    }

    public interface Bids {
        Entries<String, String> ALL = Entries.ofMap(Bids.class, "bids", String.class, String.class);

        void seal();

        void bid(String text);
    }

    static final class Sealed implements Bids {
        private final Agreed agreed;
        private final StoredTimers<String> seals = new StoredTimers<>(key -> {});
        private final StoredMap<String, String> bids =
                new StoredMap<>((client, span) -> seals.deadline("seal").isEmpty());

        Sealed(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public void seal() {
            seals.set("seal", agreed.time().plusSeconds(60));
        }

        @Override
        public void bid(String text) {
            bids.put("bid", text);
        }
    }

    @Test
    void theEndOfAStoredTimerDoesNotOpenThePast() throws Exception {
        LocalClient client = LocalClient.of(ObjectService.of(Bids.class, (Agreed agreed) -> new Sealed(agreed)));
        Bids bids = ObjectClient.of(Bids.class, client);
        bids.seal();
        bids.bid("secret");
        bids.bid("plain");
        client.advance(Duration.ofMinutes(2));

        assertThat(Bids.ALL
                        .watch(client.as(1), Span.key("bid"), SequenceNumber.ZERO)
                        .next(Duration.ZERO)
                        .changes())
                .extracting(Watch.Change::value)
                .doesNotContain(Optional.of("secret"));
    }

    /** Executes {@code key=value} and {@code key}, which deletes. Nobody may watch while the key {@code closed} exists. */
    private static class Store extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            String[] parts = operation.asString().split("=", -1);
            if (parts.length == 1) {
                state.delete(text(parts[0]));
            } else {
                state.put(text(parts[0]), text(parts[1]));
            }
            return new byte[0];
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            return state.get(text("closed")).isEmpty();
        }
    }

    /** Has a metric, so its rule counts as one that reads fields. */
    private static class Counting extends Store {
        private final transient AtomicInteger questions = new AtomicInteger();

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            questions.incrementAndGet();
            return true;
        }
    }

    @Test
    void anotherClientsQueriesCauseNoGap() {
        LocalClient client = LocalClient.of(new Counting());
        SequenceNumber start = client.as(1).watch(NOTES).join().position();
        for (int i = 0; i < 4096; i++) {
            client.as(2).watch(KeyRange.key(text("other" + i))).join();
        }
        client.invoke(text("note=plain").toArray()).join();

        assertThat(shown(client.as(1).watch(NOTES, start, Duration.ZERO).join()))
                .containsExactly("note=plain");
    }
}
