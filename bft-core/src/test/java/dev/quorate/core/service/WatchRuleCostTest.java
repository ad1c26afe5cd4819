package dev.quorate.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a client's watches can cost the service. The rule reads the key that every batch writes. */
class WatchRuleCostTest {
    private static final Bytes KEY = Bytes.fromHex("01");
    private static final long ALLOWANCE = 1 << 20;
    private static final CallRules RULES =
            new CallRules(Versions.newestLevel(), Limits.defaults().with(Limit.MAX_CALL_READS, 10));

    private long nowMillis;
    private long ruleMillis;
    private int ruleReads = 1;
    private int runs;
    private SequenceNumber position = SequenceNumber.ZERO;
    private final ServiceRunner runner = new ServiceRunner(new Guarded(), RULES, 0);

    private final class Guarded extends MapService {
        @Override
        protected byte[] execute(Operation call, StateMap state) {
            state.put(KEY, call.bytes());
            return new byte[0];
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            runs++;
            nowMillis += ruleMillis;
            IntStream.range(0, ruleReads).forEach(_ -> state.get(KEY));
            return true;
        }
    }

    @BeforeEach
    void useClock() {
        runner.useClock(() -> nowMillis * 1_000_000);
    }

    /** Returns how often the rule has run. */
    private int write() {
        runs = 0;
        position = position.next();
        Operation call = Operation.of(new ClientId(9), position, Bytes.wrap(new byte[(int) position.value()]), RULES);
        runner.execute(new Effect.Execute(position, List.of(call), OptionalInt.empty(), Optional.empty()), _ -> {});
        return runs;
    }

    private Event.ChangesRead watch(int client, int ranges) throws IOException {
        ClientId id = new ClientId(client);
        List<Watch> watches = IntStream.range(0, ranges)
                .mapToObj(i -> new Watch(
                        new RequestId(id, 1, 1 + i),
                        Watch.Kind.HOLD,
                        new KeyRange(KEY, Optional.of(Bytes.wrap(new byte[] {2, (byte) i}))),
                        SequenceNumber.ZERO))
                .toList();
        return (Event.ChangesRead) runner.call(new Effect.ReadChanges(id, watches, ALLOWANCE), _ -> {});
    }

    private WatchReply.Report report(int client) throws IOException {
        return (WatchReply.Report) watch(client, 1).answers().getFirst();
    }

    @Test
    void aWatchIsForgottenWithItsWatcherWhoThenGetsAGap() throws IOException {
        watch(1, 64);
        nowMillis += Watch.HELD_MILLIS;
        watch(2, 1);
        assertThat(write()).isEqualTo(65);

        nowMillis++;

        assertThat(write()).isOne();
        assertThat(report(1).since()).isEqualTo(position);
        assertThat(report(2).changes()).hasSize(2);
    }

    @Test
    void theAnswersOfACostlyRuleWaitForTheirClientsShareAndNoOtherClientsDo() throws IOException {
        ruleMillis = 100;

        assertThat(watch(1, 64).answers()).hasSize(3);
        assertThat(watch(1, 64)).isEqualTo(new Event.ChangesRead(new ClientId(1), List.of(), ALLOWANCE));
        assertThat(watch(2, 1).answers()).hasSize(1);

        runs = 0;
        for (long end = nowMillis + 80_000; nowMillis < end; nowMillis += 100) {
            watch(1, 64);
        }
        assertThat(runs).as("an eighth of the time").isBetween(99, 101);
    }

    @Test
    void aBatchAsksACostlyRuleOnlyWithinEachClientsShare() throws IOException {
        watch(1, 64);
        watch(2, 1);
        ruleMillis = 100;

        assertThat(write()).isEqualTo(3 + 1);

        nowMillis += 1000;
        assertThat(report(1).since()).as("a gap").isEqualTo(position);
        assertThat(report(2).changes()).hasSize(1);
    }

    @Test
    void aRuleHasTheBudgetOfACallFromLevel9() throws IOException {
        ruleReads = 10;
        assertThat(watch(1, 2).answers()).hasOnlyElementsOfType(WatchReply.Report.class);

        ruleReads = 11;
        assertThat(watch(1, 1).answers()).hasOnlyElementsOfType(WatchReply.Refusal.class);

        runner.use(new CallRules(8, RULES.limits()));
        assertThat(watch(1, 1).answers()).hasOnlyElementsOfType(WatchReply.Report.class);
    }
}
