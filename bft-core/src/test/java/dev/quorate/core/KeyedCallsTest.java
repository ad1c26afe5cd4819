package dev.quorate.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.keyed.KeyedFormat;
import dev.quorate.core.keyed.OutcomeFormat;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyedCallsTest {
    private static final CallRules LEVEL_1 = new CallRules(1, Limits.defaults());
    private static final Bytes COUNT = Bytes.fromHex("01");
    /** The SHA-256 of "a". */
    private static final String KEY = "ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb";

    private static final Duration DAY = Duration.ofDays(1);

    /** Counts its calls. An operation says how the call ends, or how long its result is. */
    private static final class Counter extends MapService {
        private final KeyedCalls keyed = new KeyedCalls(this, Bytes.fromHex("ff"));
        private int runs;

        @Override
        public byte[] execute(Operation operation) throws Exception {
            return keyed.execute(operation, super::execute);
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) throws OperationRefusedException {
            state.put(COUNT, Bytes.wrap(new byte[] {(byte) ++runs}));
            if (operation.asString().equals("refuse")) {
                throw new OperationRefusedException("no");
            }
            byte[] result = new byte[Integer.parseInt(operation.asString())];
            Arrays.fill(result, (byte) runs);
            return result;
        }
    }

    private final Counter service = new Counter();
    private CallRules rules = new CallRules(
            Versions.newestLevel(),
            Limits.defaults().with(Limit.KEYED_CALL_MIB, 4).with(Limit.MAX_RESULT_BYTES, 4 << 20));
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private SequenceNumber position = SequenceNumber.ZERO;

    private byte[] execute(int client, byte[] bytes) throws Exception {
        position = position.next();
        AgreedValues agreed = new AgreedValues(now, Bytes.EMPTY, Bytes.EMPTY);
        return service.execute(Operation.of(new ClientId(client), position, Bytes.wrap(bytes), rules)
                .inBatch(agreed, 0));
    }

    private byte[] call(int client, String key, String operation) throws Exception {
        return execute(client, KeyedFormat.call(Digest.sha256(key.getBytes(UTF_8)), operation.getBytes(UTF_8)));
    }

    private Optional<CallKey.Outcome> outcome(String key) throws Exception {
        return OutcomeFormat.answer(execute(0, KeyedFormat.question(Digest.sha256(key.getBytes(UTF_8)))));
    }

    private void useLevel(int level) {
        rules = new CallRules(level, rules.limits());
    }

    static IntStream levels() {
        return IntStream.of(3, Versions.newestLevel());
    }

    /** From level 4 on, a longer pause than an hour counts as an outage, in which outcomes do not age. */
    private void passInService(Duration time) throws Exception {
        for (int hour = 0; hour < time.toHours(); hour++) {
            now = now.plus(Duration.ofHours(1));
            outcome("any");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "2500000"})
    void aRepeatedCallGetsTheFirstResultOfAnySize(String size) throws Exception {
        byte[] first = call(0, "a", size);

        assertThat(Arrays.equals(call(0, "a", size), first)).isTrue();
        assertThat(outcome("a").orElseThrow().value().length()).isEqualTo(first.length);
        assertThat(service.runs).isOne();
    }

    @Test
    void refusalsAndFailuresAreKeptThoughTheirWritesAreNot() throws Exception {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> call(0, "a", "refuse"))
                    .isInstanceOfSatisfying(
                            OperationRefusedException.class,
                            refusal ->
                                    assertThat(refusal.reason()).asString(UTF_8).isEqualTo("no"));
            assertThatThrownBy(() -> call(0, "b", "no number")).isInstanceOf(RuntimeException.class);
        }

        assertThat(service.runs).isEqualTo(2);
        assertThat(outcome("b").orElseThrow().kind()).isEqualTo(CallKey.Outcome.Kind.FAILED);
        assertThat(service.keyed.withoutOutcomes(service.serviceMap().view()).size())
                .isZero();
        assertThat(service.keyed.withoutOutcomes(service.serviceMap().view()).bytes())
                .isZero();
    }

    @Test
    void aKeyIsForOneCallOfOneClient() throws Exception {
        call(0, "a", "1");

        assertThatThrownBy(() -> call(0, "a", "2")).hasMessage(KeyedCalls.CONFLICT);
        assertThat(call(1, "a", "2")).containsExactly(2, 2);
    }

    @ParameterizedTest
    @MethodSource("levels")
    void aFullClientIsRefusedUntilItsOutcomesExpireAndLosesNone(int level) throws Exception {
        useLevel(level);
        call(0, "a", "3000000");
        call(0, "b", "3000000");
        passInService(DAY);

        assertThatThrownBy(() -> call(0, "c", "1")).hasMessage(KeyedCalls.OVER_QUOTA);
        assertThat(call(0, "a", "3000000")[0]).isOne();
        assertThat(call(1, "c", "1")).as("another client").containsExactly(3);

        now = now.plusMillis(1);
        assertThat(call(0, "c", "1")).containsExactly(4);
        assertThat(outcome("a")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("levels")
    void theOutcomesOfAClientThatHasLeftGoToo(int level) throws Exception {
        useLevel(level);
        for (int key = 0; key < 10; key++) {
            call(1, "key " + key, "1");
        }
        passInService(DAY);
        now = now.plus(DAY);

        for (int question = 0; question < 3; question++) {
            outcome("any");
        }

        assertThat(service.serviceMap().view().size())
                .as("the count, the totals and, from level 4 on, the clock")
                .isEqualTo(level == 3 ? 2 : 3);
    }

    @Test
    void belowLevel3AKeyMeansNothing() {
        rules = LEVEL_1;

        assertThatThrownBy(() -> call(0, "a", "1")).isInstanceOf(NumberFormatException.class);
        assertThat(service.serviceMap().view().size()).isZero();
    }

    @Test
    void theFormatsOfLevel3Stay() throws Exception {
        useLevel(3);
        call(7, "a", "1");

        assertThat(Bytes.wrap(KeyedFormat.call(Digest.sha256(new byte[] {'a'}), new byte[] {'1'}))
                        .toHex())
                .isEqualTo("e7a41c90d35b6f28b1c4097e5ad2f38601" + KEY + "31");
        assertThat(service.serviceMap().view().range(Bytes.fromHex("ff"), Optional.empty()))
                .map(entry -> entry.key().toHex() + " " + entry.value().toHex())
                .containsExactly(
                        "ff00 000000000000000400000000000000ab",
                        "ff0100000007 00000000000000ab",
                        "ff0200000007" + KEY
                                + "00000000 6b86b273ff34fce19d6b804eff5a3f5747ada4eaa22f1d49c01e52ddb7875b4b0000019b76daa800000001",
                        "ff030000019b76daa80000000007" + KEY + " 00000000000000ab");
    }

    @Test
    void theClockAndTheOriginOfLevel4KeepTheirBytes() throws Exception {
        Bytes call = Bytes.wrap(KeyedFormat.call(Digest.sha256(new byte[] {'a'}), new byte[] {'1'}));
        AgreedValues agreed = new AgreedValues(now, Bytes.EMPTY, Bytes.EMPTY);
        service.execute(Operation.of(new ClientId(7), new SequenceNumber(5), call, new CallRules(4, rules.limits()))
                .inBatch(agreed, 2)
                .withReceipt(origin -> {}));

        String time = "0000019b76daa800";
        String digest = "6b86b273ff34fce19d6b804eff5a3f5747ada4eaa22f1d49c01e52ddb7875b4b";
        String origin = "0000000000000005" + "00000002" + time + "00000000" + "00";
        assertThat(service.serviceMap().view().range(Bytes.fromHex("ff"), Optional.empty()))
                .map(entry -> entry.key().toHex() + " " + entry.value().toHex())
                .contains(
                        "ff0200000007" + KEY + "00000000 " + digest + "ff" + digest + origin + time + "000001",
                        "ff04 " + time + "0000000000000000");
    }

    @Test
    void aResultThatWasTooLargeIsNeverReturnedInPart() throws Exception {
        rules = new CallRules(Versions.newestLevel(), rules.limits().with(Limit.MAX_RESULT_BYTES, 2048));
        call(0, "a", "3000");
        rules = new CallRules(Versions.newestLevel(), rules.limits().with(Limit.MAX_RESULT_BYTES, 4096));

        assertThat(call(0, "a", "3000").length).as("too large again").isGreaterThan(4096);
        assertThatThrownBy(outcome("a").orElseThrow()::result)
                .isInstanceOfSatisfying(
                        InvocationException.class,
                        e -> assertThat(e.reason()).isEqualTo(InvocationException.Reason.RESULT_TOO_LARGE));
        assertThat(service.runs).isOne();
    }

    private final class Client implements BftClient {
        /** Answers arrive when this future completes. */
        private CompletableFuture<?> network = CompletableFuture.completedFuture(null);

        private CompletableFuture<byte[]> lastCall;

        @Override
        public CompletableFuture<byte[]> invoke(byte[] operation) {
            CompletableFuture<byte[]> answer = answer(operation);
            lastCall = network.thenCompose(arrived -> answer);
            return lastCall;
        }

        private CompletableFuture<byte[]> answer(byte[] operation) {
            try {
                return CompletableFuture.completedFuture(execute(0, operation));
            } catch (Exception e) {
                return CompletableFuture.failedFuture(
                        new InvocationException(InvocationException.Reason.SERVICE_FAILED, e.toString()));
            }
        }

        @Override
        public CompletableFuture<byte[]> read(byte[] operation) {
            return invoke(operation);
        }

        @Override
        public CompletableFuture<MapChanges> watch(KeyRange range) {
            return CompletableFuture.completedFuture(new MapChanges(List.of(), position, false));
        }

        @Override
        public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
            return Map.of();
        }

        @Override
        public void close() {}
    }

    @Test
    void aProcessWithAnOldConfigurationIsNotToldThatACallWasRefusedWhichHasRun() throws Exception {
        byte[] first = call(0, "a", "1");

        assertThat(new CallKey("a").on(new Client()).invoke(new byte[] {'1'}).join())
                .isEqualTo(first);
    }

    @Test
    void noCallOvertakesAKeyedOneOfAProcessWithAnOldConfiguration() {
        Client client = new Client();
        client.network = new CompletableFuture<>();

        CompletableFuture<byte[]> keyed = new CallKey("a").on(client).invoke(new byte[] {'1'});
        assertThat(service.runs)
                .as("calls that were passed on before a later one can be made")
                .isOne();

        client.network.complete(null);
        assertThat(keyed).isCompleted();
        assertThat(service.runs).isOne();
    }

    @Test
    void aProcessWithAnOldConfigurationCanWithdrawAKeyedCall() {
        Client client = new Client();
        client.network = new CompletableFuture<>();

        new CallKey("a").on(client).invoke(new byte[] {'1'}).cancel(false);

        assertThat(client.lastCall).isCancelled();
    }

    @Test
    void aTimeoutIsNotBlamedOnTheLevel() {
        Client client = new Client();
        InvocationException timeout = new InvocationException(InvocationException.Reason.TIMEOUT, "no answer");
        client.network = CompletableFuture.failedFuture(timeout);

        assertThatThrownBy(new CallKey("a").on(client).invoke(new byte[] {'1'})::join)
                .hasCause(timeout);
    }

    @Test
    void aClientWithAKeyCanWatch() {
        assertThat(new CallKey("a").on(new Client()).watch(KeyRange.key(COUNT))).isCompleted();
    }

    private byte[] refuse(String key) throws Exception {
        Bytes call = Bytes.wrap(KeyedFormat.call(Digest.sha256(key.getBytes(UTF_8)), new byte[] {'1'}));
        return service.answerRefused(
                Operation.of(new ClientId(0), position, call, rules)
                        .inBatch(new AgreedValues(now, Bytes.EMPTY, Bytes.EMPTY), 0),
                new OperationRefusedException("decided"));
    }

    @ParameterizedTest
    @MethodSource("levels")
    void aDecisionsRefusalIsAnOutcomeAndReplacesNone(int level) throws Exception {
        useLevel(3);
        call(0, "a", "1");
        useLevel(level);

        assertThat(refuse("a")).containsExactly(1);
        assertThatThrownBy(() -> refuse("b")).hasMessage("decided");
        assertThatThrownBy(() -> call(0, "b", "1")).isInstanceOf(OperationRefusedException.class);
        assertThat(service.runs).isOne();
    }

    @ParameterizedTest
    @MethodSource("levels")
    void anOutageAgesAnOutcomeOfAnyLevelByAnHourAndPlainCallsAgeItFully(int level) throws Exception {
        useLevel(level);
        call(0, "a", "1");
        useLevel(Versions.newestLevel());
        now = now.plus(Duration.ofHours(60));

        assertThat(call(0, "a", "1")).containsExactly(1);
        assertThat(service.serviceMap()
                        .view()
                        .get(Bytes.fromHex("ff04"))
                        .orElseThrow()
                        .toHex())
                .isEqualTo(
                        "%016x%016x", now.toEpochMilli(), Duration.ofHours(59).toMillis());
        for (int hour = 1; hour < 24; hour++) {
            now = now.plus(Duration.ofHours(1));
            execute(1, new byte[] {'1'});
        }
        assertThat(outcome("a")).isPresent();
        now = now.plusMillis(1);
        assertThat(outcome("a")).isEmpty();
        assertThat(service.keyed.withoutOutcomes(service.serviceMap().view()).size())
                .isOne();
    }

    @ParameterizedTest
    @CsvSource({"6, false", "7, true"})
    void aFullClientPurgesOnlyUntilItHasRoomFromLevelSevenOn(int level, boolean keepsTheRest) throws Exception {
        useLevel(level);
        for (int key = 0; key < 100; key++) {
            now = now.plusMillis(1);
            call(key / 2 == 10 ? 0 : 1, "key " + key, key / 2 == 10 ? "3000000" : "1");
        }
        for (int hour = 0; hour < 25; hour++) {
            now = now.plus(Duration.ofHours(1));
            execute(1, new byte[] {'1'});
        }

        call(0, "c", "1");
        assertThat(service.serviceMap().view().size() > 100).isEqualTo(keepsTheRest);
    }

    @Test
    void aDecisionsRefusalIsKeptForAClientWithoutRoom() throws Exception {
        call(0, "a", "3000000");
        call(0, "b", "3000000");

        assertThatThrownBy(() -> refuse("c")).hasMessage("decided");
        assertThat(outcome("c")).isPresent();
    }

    @Test
    void aClusterWithoutRoomForOutcomesKeepsNoClock() {
        rules = new CallRules(Versions.newestLevel(), rules.limits().with(Limit.KEYED_CALL_MIB, 0));

        assertThatThrownBy(() -> call(0, "a", "1")).hasMessage(KeyedCalls.OVER_QUOTA);
        assertThat(service.serviceMap().view().size()).isZero();
    }
}
