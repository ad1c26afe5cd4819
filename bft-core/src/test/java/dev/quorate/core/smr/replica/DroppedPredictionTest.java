package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.KnownClients;
import dev.quorate.core.smr.TestParts;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DroppedPredictionTest extends TestParts {
    private final List<Batch> proposed = new ArrayList<>();
    private boolean isReady = true;

    /** The protocol is not ready when a prediction arrives, as in MinBFT while a message awaits its UI. */
    @ParameterizedTest
    @ValueSource(longs = {0, 200})
    void aDroppedPredictionDoesNotStopOtherClients(long millis) {
        use(keys, new KnownClients.Pbft());
        parts.synchronizer.enter(new View(1));
        parts.readings.onStarted(new Event.Started(Bytes.wrap(new byte[32])));
        parts.serviceTimes.add(
                request(0, 1, 1).message().client(), millis * 1_000_000 * 1_000, millis * 1_000_000, 1_000);
        Proposer proposer = new Proposer(parts, true, new ProposedBytes(SMALL), new Proposer.Ordering() {
            @Override
            public void propose(SequenceNumber at, Batch batch) {
                proposed.add(batch);
            }

            @Override
            public boolean isReady() {
                return isReady;
            }
        });
        parts.pool.offer(request(0, 1, 1), 0);
        proposer.proposeWaiting();
        assertThat(parts.effects.take()).anyMatch(Effect.Predict.class::isInstance);
        isReady = false;
        proposer.onPredicted(new Event.Predicted(seq(1), new View(1), Bytes.EMPTY));
        isReady = true;

        parts.pool.offer(request(1, 1, 1), 0);
        proposer.proposeWaiting();
        proposer.onPredicted(new Event.Predicted(seq(1), new View(1), Bytes.EMPTY));

        assertThat(proposed).isNotEmpty();
    }
}
