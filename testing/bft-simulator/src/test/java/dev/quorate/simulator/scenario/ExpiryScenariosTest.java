package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.SignedChange;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import dev.quorate.simulator.network.LinkConditions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What expired requests do to the rest of a cluster. All replicas are correct. */
class ExpiryScenariosTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    /** Returns how often it was called. The call "set" sets a timer. */
    private static final class Counter extends MapService {
        private static final Bytes CALLS = Bytes.fromHex("00");
        private static final Bytes FIRED = Bytes.fromHex("01");
        private final MapTimers timers = new MapTimers(this, Bytes.fromHex("ff"), (timer, state) -> add(state, FIRED));

        private static int add(StateMap state, Bytes key) {
            int count = state.get(key).map(value -> value.at(0) & 0xff).orElse(0) + 1;
            state.put(key, Bytes.wrap(new byte[] {(byte) count}));
            return count;
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) throws Exception {
            if (operation.asString().equals("set")) {
                timers.set(operation, state, FIRED, operation.time().plusMillis(200));
            }
            return String.valueOf(add(state, CALLS)).getBytes(StandardCharsets.UTF_8);
        }
    }

    private Scenario scenario;

    private static Scenario.Builder cluster(Protocol protocol) {
        return (protocol == Protocol.PBFT ? Scenario.pbft(4) : Scenario.minbft(3))
                .service(Counter::new)
                .clients(2);
    }

    private void call(ScriptedClient client, String operation) {
        client.invoke(operation);
        scenario.runUntil(client::isIdle, SOON);
    }

    private void jump(Duration offset) {
        IntStream.range(0, scenario.config(0).n())
                .forEach(replica -> scenario.replica(replica).setWallClockOffset(offset));
    }

    private SignedChange signed(ClusterConfig next) {
        return SignedChange.of(scenario.config(0), next, scenario.members().replicas());
    }

    /** A deadline of 0 shows that the same load does no harm if it runs. */
    @ParameterizedTest
    @CsvSource({"PBFT, 0", "PBFT, 1", "MINBFT, 0", "MINBFT, 1"})
    @Tag("long")
    void aStreamOfExpiredCallsDoesNotHoldUpTimersAndSoUnseatThePrimary(Protocol protocol, long deadline)
            throws InvalidKeyException {
        scenario = cluster(protocol)
                .faultyClients(1)
                .limit(Limit.MAX_CLOCK_SKEW, 100)
                .start();
        scenario.network(new LinkConditions(10_000_000, 0, 0, 1, 0, 0, 0));
        call(scenario.client(0), "set");

        ScriptedClient faulty = scenario.client(1);
        Signer signer = SignatureScheme.named(faulty.config().signatureScheme())
                .signer(scenario.members().clients().get(1).key());
        Sealer sealer = new Sealer(faulty.config(), 1, signer, Optional.empty());
        for (int number = 1; number <= 1_200; number++) {
            RequestId id = new RequestId(new ClientId(1), 1, number);
            Request request = new Request(id, Bytes.EMPTY, Request.Kind.OPERATION, 0, deadline);
            faulty.send(sealer.seal(request), 0);
            scenario.runFor(Duration.ofMillis(5));
        }

        assertThat(scenario.status(1).view().number()).as("the view").isZero();
    }

    @ParameterizedTest
    @CsvSource({"PBFT, false", "PBFT, true", "MINBFT, false", "MINBFT, true"})
    void callsKeepTheirOrderIfTheTimeJumpsUnderAFullPipeline(Protocol protocol, boolean raises) {
        scenario = cluster(protocol)
                .versions(new Versions(raises ? Versions.oldestLevel() : Versions.newestLevel(), 0))
                .start();
        ScriptedClient client = scenario.client(0);
        call(client, "count");

        IntStream.range(1, 250).forEach(call -> client.invoke("count"));
        if (raises) {
            scenario.client(1)
                    .change(signed(
                            ClusterChange.of(scenario.config(0)).raiseLevel().next()));
        }
        for (int hours = 2; !client.isIdle() && hours < 10; hours += 2) {
            int ended = client.results().size();
            scenario.runUntil(() -> client.isIdle() || client.results().size() > ended + 30, SOON);
            jump(Duration.ofHours(hours));
        }
        scenario.runUntil(client::isIdle, SOON);

        assertThat(scenario.count(Notice.RequestExpired.class)).isGreaterThan(30);
        client.results().forEach((ticket, count) -> assertThat(count).isEqualTo(ticket.toString()));
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void anExpiredReconfigurationIsRepeated(Protocol protocol) {
        scenario = cluster(protocol).start();
        ScriptedClient client = scenario.client(0);
        call(client, "count");
        long expired = scenario.count(Notice.RequestExpired.class);

        jump(Duration.ofHours(2));
        long ticket = client.change(signed(ClusterChange.of(scenario.config(0))
                .limit(Limit.REQUESTS_PER_SESSION, 128)
                .next()));
        scenario.runUntil(() -> client.isIdle() && client.config().epoch().number() == 1, SOON);

        assertThat(scenario.count(Notice.RequestExpired.class)).isGreaterThan(expired);
        assertThat(client.results().get(ticket)).isEmpty();
    }
}
