package dev.quorate.core.timer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.MapService;
import dev.quorate.core.NamedCall;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Timers in a map, as a replica's runner fires them. */
class MapTimersTest {
    private static final CallRules RULES =
            new CallRules(Versions.newestLevel(), Limits.defaults().with(Limit.MAX_BATCH_REQUESTS, 3));
    private static final ClientId SETTER = new ClientId(7);

    private final List<String> fired = new ArrayList<>();
    private final Reminders service = new Reminders();
    private boolean refusesSetter;
    private boolean isFixed;
    private final ServiceRunner runner =
            new ServiceRunner(service, RULES, 0, (client, any) -> refusesSetter && client.equals(SETTER));
    private SequenceNumber position = SequenceNumber.ZERO;
    private CallRules rules = RULES;
    private ClientId caller = SETTER;
    private int proposedTurn;

    /** "KEY MILLIS" sets a timer, and "KEY" cancels it. The keys "again", "fail" and "halt" do what they say. */
    private final class Reminders extends MapService {
        private final MapTimers timers = new MapTimers(this, Bytes.fromHex("fe"), this::fire);

        @Override
        protected byte[] execute(Operation call, StateMap state) throws OperationRefusedException {
            String[] words = call.asString().split(" ", -1);
            if (words.length == 1) {
                timers.cancel(state, bytes(words[0]));
            } else {
                timers.set(call, state, bytes(words[0]), Instant.ofEpochMilli(Long.parseLong(words[1])));
            }
            return new byte[0];
        }

        private void fire(Operation timer, StateMap state) throws OperationRefusedException {
            fired.add(timer.asString());
            if (timer.asString().matches("again|fail")) {
                timers.set(timer, state, timer.bytes(), Instant.MIN);
            }
            if (timer.asString().endsWith("fail") && !isFixed) {
                throw new IllegalStateException("on purpose");
            } else if (timer.asString().equals("halt")) {
                throw new StackOverflowError();
            }
        }
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private Event.Executed at(long millis, String... calls) {
        position = position.next();
        AgreedValues agreed = new AgreedValues(Instant.ofEpochMilli(millis), Bytes.EMPTY, Bytes.EMPTY);
        List<Operation> operations = Arrays.stream(calls)
                .map(call -> Operation.of(caller, position, bytes(call), rules).inBatch(agreed, 0))
                .toList();
        return runner.execute(
                new Effect.Execute(
                        position,
                        operations,
                        OptionalInt.empty(),
                        Optional.of(new Effect.Execute.TimerTurn(agreed, rules, Map.of(), proposedTurn))),
                early -> {});
    }

    private void useLevel(int level) {
        rules = new CallRules(level, rules.limits());
    }

    static IntStream levels() {
        return IntStream.of(4, Versions.newestLevel());
    }

    @ParameterizedTest
    @MethodSource("levels")
    void timersFireOnceInTheOrderOfDeadlineAndKeyAndLeaveNothingBehind(int level) {
        useLevel(level);
        assertThat(at(0, "b 20", "a 20", "moved 5", "moved 10", "gone 1", "gone")
                        .deadlineMillis())
                .isEqualTo(10);
        assertThat(at(9).hasFiredTimers()).isFalse();
        assertThat(at(20, "a").hasFiredTimers()).isTrue();
        assertThat(at(30).deadlineMillis()).isEqualTo(Event.NO_DEADLINE);
        assertThat(fired).containsExactly("moved", "a", "b");
        assertThat(service.state().size()).isZero();
    }

    @Test
    void atLevel4ABatchFiresABoundedNumberAndOneMoreForEachCall() {
        useLevel(4);
        at(0, IntStream.range(0, 20).mapToObj(key -> key + " 1").toArray(String[]::new));
        at(1);
        assertThat(fired).hasSize(3);
        at(1, "x", "y");
        assertThat(fired).hasSize(8);
    }

    @ParameterizedTest
    @MethodSource("levels")
    void aTimerThatSetsItselfStarvesNoOtherAndOneThatFailsIsUndone(int level) {
        useLevel(level);
        at(0, "again 1", "other 2", "fail 3");
        assertThat(at(5).deadlineMillis()).isEqualTo(6);
        at(6);
        assertThat(fired).containsExactly("again", "other", "fail", "again");
    }

    @Test
    void aFailedTimerIsRetriedWithAGrowingBoundedDelayUntilItSucceeds() {
        long now = at(0, "fail 1").deadlineMillis();
        List<Long> delays = new ArrayList<>();
        while (delays.size() < 12) {
            assertThat(at(now - 1).hasFiredTimers()).isFalse();
            long next = at(now).deadlineMillis();
            delays.add((next - now) / 1000);
            now = next;
        }
        assertThat(delays).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 64L, 128L, 256L, 512L, 600L, 600L);
        assertThat(runner.failedTimers()).isEqualTo(12);

        isFixed = true;
        assertThat(at(now).deadlineMillis()).as("it has set itself").isEqualTo(now + 1);
        isFixed = false;
        assertThat(at(now + 1).deadlineMillis()).as("the delay starts over").isEqualTo(now + 1001);
    }

    @Test
    void atLevel7AFailedTimerIsDropped() {
        useLevel(7);
        at(0, "fail 1");
        assertThat(at(1).deadlineMillis()).isEqualTo(Event.NO_DEADLINE);
        assertThat(service.state().size()).isZero();
    }

    @Test
    void aRetryCanBeMovedCancelledOrRefused() {
        at(0, "a-fail 1", "b-fail 1", "c-fail 1");
        at(1);
        at(1);
        at(1, "a-fail 500", "b-fail");
        isFixed = true;
        assertThat(firedAt(500)).isEqualTo("a");

        refusesSetter = true;
        assertThat(at(1001).timers()).hasSize(1);
        assertThat(fired).containsExactly("a-fail");
        assertThat(service.state().size()).isZero();
    }

    @Test
    void aFailureEndsOnlyItsOwnClientsTurnAlsoAtARetryAndBesideCalls() {
        setMany(2, 3, 2);
        caller = new ClientId(1);
        at(0, "1a 1", "1b-fail 1", "1c-fail 1", "1d 1");

        assertThat(List.of(firedAt(2), firedAt(2, "x", "y"), firedAt(2))).containsExactly("11222", "1", "1");
        assertThat(List.of(firedAt(1002), firedAt(1002), firedAt(1002))).containsExactly("1", "1", "");
    }

    @Test
    void atLevel8RetriesTakeFullTurnsAndDelayAnotherTimerByAtMostOneFailureEach() {
        useTurnsOf(2);
        useLevel(8);
        for (int client = 1; client <= 2; client++) {
            caller = new ClientId(client);
            at(0, client + "a-fail 1", client + "b-fail 1", client + "c-fail 1");
        }
        assertThat(List.of(firedAt(1), firedAt(1))).containsExactly("1122", "12");

        caller = new ClientId(1);
        at(1, "new 5000");
        assertThat(List.of(firedAt(5000), firedAt(99_000))).containsExactly("1122", "12n2");
    }

    @Test
    void aTimerThatKeepsSettingItselfStarvesNoRetry() {
        useTurnsOf(1);
        at(0, "a-fail 1", "again 2");
        at(1);
        isFixed = true;
        fired.clear();

        for (long second = 1; second <= 3600; second++) {
            at(1000 * second);
        }

        assertThat(Set.copyOf(fired)).contains("a-fail");
    }

    /** Two backlogs cut the turn of every other client to one timer. */
    @Test
    void theBacklogsOfOtherClientsStarveNoRetry() {
        at(0, "a-fail 1");
        at(1);
        isFixed = true;
        setMany(1, 2000, 2);
        setMany(2, 2000, 2);
        caller = SETTER;
        at(1, "again 3");
        fired.clear();

        for (long second = 2; second <= 100; second++) {
            at(1000 * second);
        }

        assertThat(fired.contains("a-fail")).as("retried in 99 batches").isTrue();
    }

    @Test
    void aFailedTimerKeepsItsDeadline() {
        at(0, "fail 1");
        at(5);

        assertThat(service.timers.deadline(service.state(), bytes("fail"))).contains(Instant.ofEpochMilli(1));
    }

    private void useTurnsOf(int timers) {
        rules = new CallRules(Versions.newestLevel(), Limits.defaults().with(Limit.TIMERS_PER_BATCH, timers));
    }

    /** A client sets timers whose keys begin with its id. */
    private void setMany(int client, int timers, long deadline) {
        caller = new ClientId(client);
        at(
                0,
                IntStream.range(0, timers)
                        .mapToObj(key -> client + "-" + deadline + "-" + key + " " + deadline)
                        .toArray(String[]::new));
    }

    /** The first characters of the keys that fire in a batch. */
    private String firedAt(long millis, String... calls) {
        fired.clear();
        at(millis, calls);
        return fired.stream().map(key -> key.substring(0, 1)).collect(Collectors.joining());
    }

    @Test
    void thePrimaryCanShortenATurnButNotLengthenIt() {
        useTurnsOf(3);
        setMany(1, 20, 1);
        setMany(2, 20, 2);

        proposedTurn = 1;
        assertThat(List.of(firedAt(2), firedAt(2, "x"))).containsExactly("12", "122");
        proposedTurn = 4;
        assertThat(firedAt(2)).isEqualTo("111222");
    }

    @Test
    void everyClientHasItsTurnAndOnlyItsOwnCallsLengthenIt() {
        useTurnsOf(2);
        IntStream.rangeClosed(1, 4).forEach(client -> setMany(client, 20, client));

        assertThat(firedAt(1)).isEqualTo("11");
        assertThat(firedAt(3)).isEqualTo("11223");
        assertThat(firedAt(4, "x", "y")).isEqualTo("11223444");
    }

    @Test
    void timersAreFoundBehindALongBacklogAlsoAfterChangesAndARestore() throws Exception {
        useTurnsOf(1);
        setMany(1, 20, 1);
        setMany(1, 1100, 3);
        setMany(2, 2, 2);
        setMany(2, 1, 4);
        byte[] state = snapshot();

        assertThat(List.of(
                        firedAt(5),
                        firedAt(5),
                        firedAt(5),
                        firedAt(5, "new 5", "gone 5", "gone"),
                        firedAt(5),
                        firedAt(5)))
                .containsExactly("12", "12", "12", "1", "1n", "1");
        restore(state);
        assertThat(firedAt(5)).isEqualTo("12");
    }

    @Test
    void movingATimerPutsNeitherItNorItsSuccessorBehindTheMoversBacklog() {
        useTurnsOf(1);
        at(0, "again 2");
        setMany(1, 20, 1);
        at(0, "again 3");

        assertThat(service.serviceMap().view().get(Bytes.fromHex("fe010000000000000003616761696e")))
                .contains(Bytes.fromHex("0000000100000007"));
        assertThat(List.of(firedAt(3), firedAt(4))).containsOnly("1a");
    }

    @Test
    void aCreatorsBacklogDelaysNoDeadlineThatAnotherClientHasSet() {
        useTurnsOf(1);
        setMany(1, 20, 1);
        at(0, "again 2", "b 2");
        caller = SETTER;
        at(0, "again 3", "b 3");

        assertThat(List.of(firedAt(3), firedAt(4), firedAt(5))).containsExactly("1a", "1b", "1a");
    }

    @Test
    void aBatchAsksForEachClientsTurnOnlyAFewTimes() {
        IntStream.range(0, 100).forEach(client -> setMany(client, 1, 1));
        List<ClientId> served = new ArrayList<>();
        List<ClientId> asked = new ArrayList<>();
        Predicate<ClientId> withTurn = client -> asked.add(client) && !served.contains(client);
        while (served.size() < 100) {
            served.add(service.timers
                    .earliestDue(Instant.ofEpochMilli(1), withTurn)
                    .orElseThrow()
                    .client());
        }

        assertThat(served).doesNotHaveDuplicates();
        assertThat(asked).hasSizeLessThan(400);
    }

    @Test
    void eachBatchMeasuresTheQuotasOfOneWaitingClient() {
        IntStream.range(0, 3).forEach(client -> setMany(client, 1, 1));
        List<Integer> measured = new ArrayList<>();
        service.measureQuota(Limit.JOURNAL_MIB, read -> {
            measured.add(read.client().value());
            return 0;
        });
        caller = new ClientId(0);

        at(1);
        assertThat(measured).containsExactly(0);
        IntStream.range(0, 3).forEach(batch -> at(1, "x"));
        assertThat(measured).containsExactly(0, 1, 2, 0);
    }

    @Test
    void pausedTimersWaitEvenBesideCalls() {
        useTurnsOf(0);
        at(0, "a 1");

        assertThat(firedAt(2, "x")).isEmpty();
        useTurnsOf(1);
        assertThat(firedAt(2)).isEqualTo("a");
    }

    @Test
    void aHaltInATimerIsNamed() {
        at(0, "halt 1");
        assertThatThrownBy(() -> at(1)).isInstanceOf(StackOverflowError.class);
        assertThat(runner.runningCall()).contains(new NamedCall(position, SETTER, "a timer", false));
    }

    @ParameterizedTest
    @MethodSource("levels")
    void aRefusedTimerIsRemovedWithoutRunning(int level) {
        useLevel(level);
        at(0, "halt 1");
        List<NamedCall> refused = new ArrayList<>();
        refusesSetter = true;
        runner.whenTimerIsDue(timer -> refused.add(runner.named(timer, false)));
        assertThat(at(1).deadlineMillis()).isEqualTo(Event.NO_DEADLINE);
        assertThat(runner.failedTimers()).isOne();
        assertThat(refused).containsExactly(new NamedCall(position, SETTER, "a timer", false));
    }

    @Test
    void aDeadlineIsNeverRoundedDown() {
        assertThat(new Timer(Bytes.EMPTY, Instant.EPOCH.plusNanos(1), SETTER).deadline())
                .isEqualTo(Instant.ofEpochMilli(1));
        assertThat(new Timer(Bytes.EMPTY, Instant.MAX, SETTER).deadline()).isEqualTo("9999-12-31T23:59:59.999Z");
    }

    @Test
    void anEarlierLevelRefusesATimer() {
        Operation call = Operation.of(SETTER, position, bytes("a 1"), new CallRules(3, Limits.defaults()));
        assertThatThrownBy(() -> service.execute(call)).hasMessageContaining("level 4");
    }

    /** What fires when clients set, move and cancel timers at random, across a raise of the level and pauses. */
    private List<String> randomHistory(boolean restores) throws Exception {
        useLevel(4);
        Random random = new Random(1);
        for (int batch = 0; batch < 200; batch++) {
            if (batch >= 20) {
                useTurnsOf(random.nextInt(3));
            }
            if (restores) {
                restore(snapshot());
            }
            long now = 400L * (batch / 3);
            caller = new ClientId(random.nextInt(3));
            Stream<String> calls = random.ints(batch % 4 == 0 ? 20 : 0, 0, 100)
                    .mapToObj(key -> key < 5 ? "again" : key < 10 ? "fail" : "k" + key)
                    .map(key -> random.nextInt(5) == 0 ? key : key + " " + (now + 400L * random.nextInt(-2, 4)));
            at(now, calls.toArray(String[]::new));
            fired.add("end of batch");
        }
        return fired;
    }

    @Test
    void aRestoredReplicaFiresTheSameTimersAsARunningOne() throws Exception {
        assertThat(randomHistory(false)).hasSizeGreaterThan(500).isEqualTo(new MapTimersTest().randomHistory(true));
    }

    private byte[] snapshot() throws Exception {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        service.snapshot(new SnapshotWriter(state, 0));
        return state.toByteArray();
    }

    private void restore(byte[] state) throws Exception {
        service.restore(new SnapshotReader(new ByteArrayInputStream(state), 0));
    }
}
