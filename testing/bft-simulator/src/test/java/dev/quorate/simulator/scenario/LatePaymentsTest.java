package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.KeyedCalls;
import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.StateMap;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.testing.FirstCasesInGate;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A keyed payment runs once, however late a copy arrives and however a faulty primary dates it. */
class LatePaymentsTest {
    private static final Duration RETENTION = Duration.ofMinutes(4);
    /** The longest pause that ages outcomes in full. It is also the lifetime of a request. */
    private static final Duration STEP = RETENTION.dividedBy(24);

    private static final Duration SOON = Duration.ofSeconds(20);
    /** The operation "pay", with a key. */
    private static final Bytes PAY =
            Bytes.fromHex("e7a41c90d35b6f28b1c4097e5ad2f386" + "01" + "00".repeat(32) + "706179");

    /** Returns how many payments have run. */
    private static final class Bank extends MapService {
        private static final Bytes PAID = Bytes.fromHex("00");

        private final KeyedCalls keyed = new KeyedCalls(this, Bytes.fromHex("ff"));

        @Override
        public byte[] execute(Operation operation) throws Exception {
            return keyed.execute(operation, super::execute);
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            int paid = state.get(PAID).map(count -> (int) count.at(0)).orElse(0);
            if (operation.asString().equals("pay")) {
                state.put(PAID, Bytes.wrap(new byte[] {(byte) ++paid}));
            }
            return String.valueOf(paid).getBytes(StandardCharsets.UTF_8);
        }
    }

    private Scenario scenario;

    private void start(Scenario.Builder builder) {
        scenario = builder.service(Bank::new)
                .clients(3)
                .faultyClients(2)
                .limit(Limit.KEYED_CALL_MIB, 1)
                .limit(Limit.KEYED_CALL_SECONDS, (int) RETENTION.toSeconds())
                .limit(Limit.CLIENT_TIMEOUT, 4_000)
                .limit(Limit.MAX_CLOCK_SKEW, 2_000)
                .start();
    }

    private String resultOf(ScriptedClient client, long ticket) {
        scenario.runUntil(client::isIdle, SOON);
        return client.results().get(ticket);
    }

    private String payments(ScriptedClient client) {
        return resultOf(client, client.invoke("count"));
    }

    @ParameterizedTest
    @FirstCasesInGate
    @EnumSource
    void aCopyThatArrivesAfterTheOutcomeHasExpiredDoesNotRun(Protocol protocol) {
        start(protocol == Protocol.PBFT ? Scenario.pbft(4) : Scenario.minbft(3));
        ScriptedClient far = scenario.client(0);
        ScriptedClient near = scenario.secondSession(0);
        payments(far);
        Valve link =
                scenario.hold(Flow.of(Request.class, request -> request.id().session() == 1));
        assertThat(resultOf(far, far.invoke(PAY))).isEqualTo("gave up");
        assertThat(resultOf(near, near.invoke(PAY))).isEqualTo("1");
        for (int step = 0; step <= 24; step++) {
            scenario.runFor(STEP);
            payments(near);
        }

        link.open();
        scenario.runFor(STEP);

        assertThat(payments(near)).isEqualTo("1");
        assertThat(payments(far)).isEqualTo("1");
    }

    @ParameterizedTest
    @FirstCasesInGate
    @ValueSource(booleans = {true, false})
    void aFaultyPrimaryOfAnIdleClusterCannotAgeAnOutcomeBeforeThePromptRetry(boolean hasOldSession) {
        start(Scenario.minbft(3).played(0));
        Backdater primary = new Backdater();
        ScriptedClient payer = scenario.client(0);
        ScriptedClient first = hasOldSession ? payer : scenario.client(1);
        first.invoke("count");
        while (!first.isIdle()) {
            primary.proposeWaiting();
        }
        scenario.runFor(RETENTION.plus(STEP.multipliedBy(2)));

        long ticket = payer.invoke(PAY);
        primary.proposeWaiting();
        for (int step = 1; step <= 25; step++) {
            primary.propose(scenario.client(2).sign(step, "count"), STEP.multipliedBy(step));
        }
        primary.resign();
        assertThat(resultOf(payer, ticket)).isEqualTo("1");
        assertThat(scenario.executed(1)).as("the backdated calls").hasSizeGreaterThan(25);

        assertThat(resultOf(payer, payer.invoke(PAY))).isEqualTo("1");
    }

    /** The primary of view 0, which dates its batches from the cluster's start. The next view adopts those that backups refuse. */
    private final class Backdater {
        private final MinLiar self = new MinLiar(scenario, 0);
        private final Set<RequestId> proposed = new HashSet<>();

        void proposeWaiting() {
            scenario.runFor(Duration.ofMillis(10));
            for (Verified<Request> request : scenario.played(0).received(Request.class)) {
                if (!request.message().id().isQuestion()
                        && !proposed.contains(request.message().id())) {
                    propose(request, Duration.ZERO);
                }
            }
        }

        /** The new primary begins with this VIEW-CHANGE, and so with all proposals before it. */
        void resign() {
            self.leaveFor(1);
            self.tellNews(1, 2);
            self.lure(1, 1);
        }

        void propose(Verified<Request> request, Duration sinceStart) {
            proposed.add(request.message().id());
            long millis = SimReplica.WALL_CLOCK_AT_START + sinceStart.toMillis();
            self.propose(0, proposed.size(), Batches.of(List.of(request), millis, Bytes.EMPTY, Bytes.EMPTY));
            self.tellNews(1, 2);
        }
    }
}
