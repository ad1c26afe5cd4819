package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.simulator.network.LinkConditions;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All replicas are correct. Faulty clients leave requests with backups, which the primary gets late or refuses. */
@Tag("long")
final class WorkOfOneBackupTest {
    private static final Duration SETTING = Duration.ofSeconds(1);

    private Scenario scenario;
    private int n;

    private Scenario.Builder cluster(Protocol protocol) {
        n = protocol == Protocol.PBFT ? 4 : 3;
        return protocol == Protocol.PBFT ? Scenario.pbft(n) : Scenario.minbft(n);
    }

    /** A request that arrives before its predecessor is forwarded only after half a timeout. */
    @ParameterizedTest
    @CsvSource({"PBFT, false", "PBFT, true", "MINBFT, false", "MINBFT, true"})
    void theTimeoutShrinksAfterAnOutage(Protocol protocol, boolean swaps) {
        scenario = cluster(protocol)
                .clients(2)
                .faultyClients(1)
                .limit(Limit.CLIENT_TIMEOUT, 600_000)
                .start();
        Valve outage = scenario.lose(Flow.all()
                .where(sent -> sent instanceof PrePrepare || sent instanceof MinAccept || sent instanceof MinPrepare));
        scenario.client(0).invoke("put x 1");
        scenario.runUntil(() -> timeouts().stream().allMatch(each -> each.toSeconds() >= 4), Duration.ofSeconds(200));
        outage.open();
        ScriptedClient faulty = scenario.client(1);
        for (int step = 0; step < 600; step++) {
            if (scenario.client(0).isIdle()) {
                scenario.client(0).invoke("put x 1");
            }
            if (step % 50 == 0) {
                int[] backups = allBut(scenario.status(0).primary().value());
                faulty.send(faulty.sign(100 + step, swaps ? 2 : 1, "put y 1"), backups);
                faulty.send(faulty.sign(100 + step, swaps ? 1 : 2, "put y 1"), backups);
            }
            scenario.runFor(Duration.ofMillis(100));
        }
        int primary = scenario.status(0).primary().value();
        scenario.lose(Flow.all().across(primary));
        scenario.client(0).invoke("put x 2");
        scenario.runUntil(scenario.client(0)::isIdle, Duration.ofSeconds(60));
        assertThat(timeouts().get((primary + 1) % n)).as("after a minute").isEqualTo(SETTING);
    }

    /** Client i leaves a request with replica i, and fills its quota of sessions at the others. A quota of one keeps the test short. */
    @ParameterizedTest
    @CsvSource({"PBFT, false", "PBFT, true", "MINBFT, false", "MINBFT, true"})
    void clientsCannotDoubleTheTimeout(Protocol protocol, boolean leavesRequests) throws Exception {
        scenario = cluster(protocol)
                .clients(4)
                .faultyClients(0, 1, 2, 3)
                .limit(Limit.SESSIONS_PER_CLIENT, 1)
                .start();
        scenario.network(links(50));
        ClusterConfig config = scenario.config(0);
        Sealer sealer = new Sealer(
                config.clusterId(),
                0,
                0,
                SignatureScheme.named(config.signatureScheme())
                        .signer(scenario.members().clients().get(0).key()));
        long[] session = {100, 100, 100, 100};
        long[] number = new long[n];
        long[] longest = new long[n];
        for (int step = 0; step < (leavesRequests ? 1_000 : 300); step++) {
            for (int i = 0; i < n; i++) {
                ScriptedClient client = scenario.client(i);
                longest[i] = Math.max(longest[i], timeouts().get(i).toSeconds());
                if (scenario.status(i).primary().value() == i) {
                    session[i] += 2;
                    number[i] = 0;
                    continue;
                }
                client.send(client.sign(session[i], ++number[i], "put x 1"), allBut(i));
                if (leavesRequests && number[i] == 8) {
                    client.send(client.sign(session[i] + 1, 1, "put y 1"), i);
                }
            }
            scenario.client(0).send(sealer.seal(new Complaint(new ClientId(0), 100_000, 0)), allBut(n));
            scenario.runFor(Duration.ofMillis(70));
        }
        assertThat(longest).as("the longest timeouts; now %s", timeouts()).containsOnly(1);
    }

    private int[] allBut(int replica) {
        return IntStream.range(0, n).filter(other -> other != replica).toArray();
    }

    private List<Duration> timeouts() {
        return IntStream.range(0, n)
                .mapToObj(i -> scenario.replica(i).viewTimeout())
                .toList();
    }

    private static LinkConditions links(long millis) {
        return new LinkConditions(millis * 1_000_000, 0, 0, 1, 0, 0, 0);
    }
}
