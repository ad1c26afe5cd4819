package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.network.LinkConditions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MinBFT on links of 1 ms. Replica 0 resigns to replica 1 alone, and keeps replica 2 from reading its VIEW-CHANGE in time. */
@Tag("long")
final class SkippedTurnsTest {
    private final Scenario scenario = Scenario.minbft(3)
            .played(0)
            .limit(Limit.HISTORY_BYTES, Limits.defaults().get(Limit.HISTORY_BYTES))
            .limit(Limit.CLIENT_TIMEOUT, 3_600_000)
            .start();
    private final PlayedReplica faulty = scenario.played(0);
    private long position;

    SkippedTurnsTest() {
        scenario.network(new LinkConditions(1_000_000, 0, 0, 1, 0, 0, 0));
    }

    @ParameterizedTest
    @CsvSource({"0, 3", "9000, 1", "9000, 3"})
    void paddingCostsNoCorrectPrimaryItsTurn(int padding, long leavesFor) {
        run(250);
        for (int i = 0; i < padding; i++) {
            faulty.send(prepare(0, 0, Batches.nullBatch()), 1);
            run(i % 100 == 0 ? 2 : 0);
        }
        resign(0, leavesFor);
        run(3_000);

        assertThat(scenario.status(2).view()).isEqualTo(new View(1));
    }

    @ParameterizedTest
    @CsvSource({"10, 3", "330000, 1", "330000, 3"})
    void oneLargeBatchCostsNoCorrectPrimaryItsTurn(int bytes, long leavesFor) {
        faulty.broadcast(prepare(0, 0, batchOf(bytes)));
        run(5);
        resign(0, leavesFor);
        run(3_000);

        assertThat(scenario.status(2).view()).isEqualTo(new View(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16, 50})
    void hiddenBatchesCostNoCorrectPrimaryItsView(int batches) {
        Batch large = batchOf(1_000_000);
        for (int i = 0; i < batches; i++) {
            faulty.send(prepare(0, ++position + i / 16 * 48L, large), 1);
        }
        resign(0, 1);
        run(2_500);

        assertThat(scenario.status(2).view()).isEqualTo(new View(1));
    }

    private Batch batchOf(int bytes) {
        scenario.client(0).invoke("put a " + "x".repeat(bytes));
        run(250);
        List<Verified<Request>> requests = faulty.received(Request.class);
        return PlayedReplica.batch(requests.get(requests.size() - 1));
    }

    private Verified<MinPrepare> prepare(long view, long at, Batch batch) {
        return faulty.seal(new MinPrepare(
                faulty.id(), new View(view), new SequenceNumber(at), batch.digest(), 0, Optional.of(batch)));
    }

    private void resign(long view, long leavesFor) {
        faulty.send(faulty.seal(new MinViewChange(faulty.id(), new View(leavesFor))), 1);
        faulty.send(faulty.seal(new ReqViewChange(faulty.id(), new View(view + 1))), 1);
    }

    private void run(long millis) {
        scenario.runFor(Duration.ofMillis(millis));
    }
}
