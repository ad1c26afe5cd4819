package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * MinBFT, one faulty replica, no loss. It leads replica 2 from one of its own views to the next, and shows replica 1 the same stream
 * a little later. It also replays one large PREPARE. If that kept replica 1 from fetching the rest, the correct replicas would skip
 * the views of correct primaries.
 */
final class OnlyFaultyViewsTest {
    private static final int STEP_MILLIS = 80;
    private static final int SECONDS = 30;

    @ParameterizedTest(name = "replays: {0}")
    @ValueSource(booleans = {false, true})
    void aCorrectPrimaryGetsItsTurn(boolean replays) {
        Scenario scenario = Scenario.minbft(3)
                .played(0)
                .clients(2)
                .limit(Limit.HISTORY_BYTES, Limits.defaults().get(Limit.HISTORY_BYTES))
                .limit(Limit.CLIENT_TIMEOUT, 3_600_000)
                .start();
        PlayedReplica faulty = scenario.played(0);
        ScriptedClient client = scenario.client(0);
        client.invoke("put a 1");
        faulty.send(faulty.seal(new ReqViewChange(faulty.id(), new View(3))), 2); // Replica 2 leaves for view 1, alone.
        scenario.runFor(Duration.ofMillis(5));

        Deque<Verified<? extends Message>> forOne = new ArrayDeque<>();
        Batch batch = PlayedReplica.batch(scenario.client(1).sign(1, "put b " + "1".repeat(64 << 10)));
        Verified<MinPrepare> large = faulty.seal(
                new MinPrepare(faulty.id(), View.ZERO, new SequenceNumber(1), batch.digest(), 0, Optional.of(batch)));
        forOne.add(large);
        for (int at = 2; at <= 16; at++) {
            forOne.add(faulty.seal(new MinPrepare(
                    faulty.id(),
                    View.ZERO,
                    new SequenceNumber(at),
                    Batches.nullBatch().digest(),
                    0,
                    Optional.of(Batches.nullBatch()))));
        }
        long view = 3;
        forOne.add(faulty.seal(new MinViewChange(faulty.id(), new View(view))));
        forOne.forEach(message -> faulty.send(message, 2));

        int millis = 0;
        for (; millis < SECONDS * 1000 && !client.isIdle(); millis += STEP_MILLIS) {
            if (replays) {
                faulty.send(large, 1);
            }
            if (scenario.status(2).view().number() == view) {
                view += 3;
                forOne.add(faulty.seal(new MinViewChange(faulty.id(), new View(view))));
                faulty.send(forOne.getLast(), 2);
                faulty.send(faulty.seal(new ReqViewChange(faulty.id(), new View(view))), 2);
            }
            if (!forOne.isEmpty()) {
                faulty.send(forOne.remove(), 1);
            }
            scenario.runFor(Duration.ofMillis(STEP_MILLIS));
        }

        assertThat(client.results())
                .as("results after %d s%n1: %s%n2: %s", SECONDS, scenario.status(1), scenario.status(2))
                .hasSize(1);
        assertThat(millis).isLessThan(6_000);
    }
}
