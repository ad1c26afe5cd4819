package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.SimReplica;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary that orders, but slowly (Clement et al. 2009, section 4.3). The view timeout is a second. */
final class SlowPrimaryTest {
    private static final int CLIENTS = 8;
    private static final Duration JUST_UNDER_THE_TIMEOUT = Duration.ofMillis(900);
    private static final Duration STEP = Duration.ofMillis(5);

    @Test
    @Tag("long")
    void p6APrimaryThatBecomesSlowIsReplacedAndThroughputRecovers() {
        Scenario scenario = Scenario.pbft(4).clients(CLIENTS).start();
        work(scenario, CLIENTS, Duration.ofSeconds(5));
        int inGoodTimes = work(scenario, CLIENTS, Duration.ofSeconds(2));

        Valve proposals = delayProposals(scenario);
        int inBadTimes = work(scenario, CLIENTS, JUST_UNDER_THE_TIMEOUT);
        assertThat(view(scenario)).isEqualTo(View.ZERO);
        for (int i = 0; i < 10 && view(scenario).equals(View.ZERO); i++) {
            proposals.releaseNow();
            work(scenario, CLIENTS, JUST_UNDER_THE_TIMEOUT);
        }
        assertThat(view(scenario)).isEqualTo(new View(1));
        work(scenario, CLIENTS, Duration.ofSeconds(2));
        int afterwards = work(scenario, CLIENTS, Duration.ofSeconds(2));
        assertThat(afterwards).isGreaterThan(inGoodTimes / 2).isGreaterThan(10 * inBadTimes);
    }

    @Test
    void aPrimaryThatWasNeverFasterIsReplacedAfterItsTerm() {
        Scenario scenario = Scenario.pbft(4).clients(CLIENTS).start();
        Valve proposals = delayProposals(scenario);
        for (int i = 0; i < 3; i++) {
            work(scenario, CLIENTS, JUST_UNDER_THE_TIMEOUT);
            proposals.releaseNow();
        }
        assertThat(view(scenario)).isEqualTo(View.ZERO);

        work(scenario, CLIENTS, Duration.ofMillis(500));

        assertThat(view(scenario)).isEqualTo(new View(1));
    }

    @Test
    @Tag("long")
    void p6ChangesOfLoadAreNoReasonToSuspect() {
        int many = 64;
        Scenario scenario = Scenario.pbft(4).clients(many).start();
        for (int round = 0; round < 2; round++) {
            assertThat(work(scenario, many, Duration.ofSeconds(3))).isGreaterThan(1_000);
            assertThat(work(scenario, 1, Duration.ofSeconds(3))).isLessThan(1_000);
        }
        assertThat(view(scenario)).isEqualTo(View.ZERO);
    }

    /** Each call waits for a snapshot, which looks like a slow service. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPrimaryThatForcesASlowSnapshotAfterEachCallIsReplaced(boolean withMarkers) {
        Scenario scenario = Scenario.pbft(4)
                .versions(Versions.newest(0))
                .snapshotsTakeUpTo(Duration.ofSeconds(2))
                .played(0)
                .start();
        int interval = scenario.config(1).limits().get(Limit.CHECKPOINT_INTERVAL);
        PlayedReplica primary = scenario.played(0);
        Set<RequestId> seen = new HashSet<>();

        for (int step = 0; step < 750 && view(scenario).equals(View.ZERO); step++) {
            work(scenario, 1, Duration.ofMillis(20));
            for (Verified<Request> request : primary.received(Request.class)) {
                long at = (long) seen.size() * interval + 1;
                boolean isInWindow = IntStream.of(1, 2, 3)
                        .allMatch(
                                backup -> at < scenario.status(backup).stable().value() + 3L * interval);
                if (isInWindow && seen.add(request.message().id())) {
                    long now = SimReplica.WALL_CLOCK_AT_START + 20L * step;
                    primary.broadcast(
                            primary.prePrepare(0, at, Batches.of(List.of(request), now, Bytes.EMPTY, Bytes.EMPTY)));
                    for (int i = 1; i < (withMarkers ? 2 : interval); i++) {
                        primary.broadcast(
                                primary.prePrepare(0, at + i, withMarkers ? Batch.MARKER : Batches.nullBatch()));
                    }
                }
            }
        }

        assertThat(seen).hasSizeGreaterThan(3);
        assertThat(view(scenario)).isEqualTo(new View(1));
    }

    private static Valve delayProposals(Scenario scenario) {
        return scenario.hold(Flow.of(PrePrepare.class).from(0));
    }

    /** Lets the first clients ask for one thing after the other; returns how many they were given. */
    private static int work(Scenario scenario, int clients, Duration time) {
        int before = results(scenario, clients);
        for (long left = time.toMillis(); left > 0; left -= STEP.toMillis()) {
            for (int i = 0; i < clients; i++) {
                ScriptedClient client = scenario.client(i);
                if (client.isIdle()) {
                    client.invoke("put x " + i);
                }
            }
            scenario.runFor(STEP);
        }
        return results(scenario, clients) - before;
    }

    private static int results(Scenario scenario, int clients) {
        return IntStream.range(0, clients)
                .map(i -> scenario.client(i).results().size())
                .sum();
    }

    private static View view(Scenario scenario) {
        return scenario.status(1).view();
    }
}
