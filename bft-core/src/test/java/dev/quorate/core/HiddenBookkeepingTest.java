package dev.quorate.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.keyed.KeyedFormat;
import dev.quorate.core.keyed.OutcomeFormat;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** From level 9, neither a service nor its wrapper sees idempotency keys, outcomes or timers. */
class HiddenBookkeepingTest {
    private static final ClientId CLIENT = new ClientId(0);
    private static final Bytes VALUE = Bytes.fromHex("07");
    private static final Instant DEADLINE = Instant.ofEpochSecond(60);

    /** Runs commands such as "put 01", and shows its map to {@link #look} wherever it gets one. */
    private final class Store extends MapService implements PredictingService {
        private final KeyedCalls keyed;
        private final MapTimers timers;

        Store(String outcomePrefix, String timerPrefix) {
            keyed = new KeyedCalls(this, Bytes.fromHex(outcomePrefix));
            timers = new MapTimers(this, Bytes.fromHex(timerPrefix), (timer, state) -> {
                seen.add(timer.bytes());
                look.accept(state);
            });
        }

        Store() {
            this("40", "80");
        }

        @Override
        public byte[] execute(Operation operation) throws Exception {
            return keyed.execute(operation, super::execute);
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) throws OperationRefusedException {
            String[] words = operation.asString().split(" ", -1);
            Bytes key = Bytes.fromHex(words[words.length - 1]);
            switch (words[0]) {
                case "put" -> state.put(key, VALUE);
                case "delete" -> state.delete(key);
                case "set", "fail" -> timers.set(operation, state, key, DEADLINE);
                case "cancel" -> timers.cancel(state, key);
                case "count" -> {
                    return text("" + keyed.withoutOutcomes(state).size());
                }
                default -> look.accept(state);
            }
            if (words[0].equals("fail")) {
                throw new OperationRefusedException("of " + state.size());
            }
            return text("done");
        }

        @Override
        protected ReadResult read(Operation operation, StateMap state) {
            seen.add(operation.bytes());
            look.accept(state);
            return ReadResult.of(new byte[0]);
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            look.accept(state);
            return true;
        }

        @Override
        protected boolean mayWatchReadsFields() {
            return false;
        }

        @Override
        protected void migrateToVersion(int version, StateMap state) {
            look.accept(state);
        }

        @Override
        public int newestServiceVersion() {
            return 1;
        }

        @Override
        public byte[] predict(List<Operation> operations) {
            operations.forEach(operation -> seen.add(operation.bytes()));
            look.accept(state());
            return new byte[0];
        }

        @Override
        public boolean accepts(List<Operation> operations, byte[] prediction) {
            return true;
        }
    }

    /** Hides its map from the replica. */
    private record HandWritten(ReplicatedService wrapped) implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) throws Exception {
            return wrapped.execute(operation);
        }

        @Override
        public byte[] answerRefused(Operation operation, OperationRefusedException refusal) throws Exception {
            return wrapped.answerRefused(operation, refusal);
        }

        @Override
        public int newestServiceVersion() {
            return 1;
        }

        @Override
        public void migrateToVersion(int version) throws Exception {
            wrapped.migrateToVersion(version);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            wrapped.snapshot(out);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            wrapped.restore(in);
        }
    }

    private final List<Bytes> seen = new ArrayList<>();
    private Consumer<StateMap> look = state -> {};
    private CallRules rules = CallRules.newest();
    private SequenceNumber position = SequenceNumber.ZERO;
    private Store store = new Store();
    private ServiceRunner runner = new ServiceRunner(store, rules, 0);

    private void host(ReplicatedService service) {
        runner = new ServiceRunner(service, rules, 0);
    }

    private void useLevel(int level) {
        rules = new CallRules(level, rules.limits());
        runner.use(rules);
    }

    private static byte[] text(String text) {
        return text.getBytes(UTF_8);
    }

    private static byte[] keyed(String key, byte[] call) {
        return KeyedFormat.call(Digest.sha256(text(key)), call);
    }

    private Operation operation(byte[] bytes) {
        return Operation.of(CLIENT, position, Bytes.wrap(bytes), rules);
    }

    private Result call(byte[] bytes) {
        position = position.next();
        return runner.execute(new Effect.Execute(position, List.of(operation(bytes))), early -> {})
                .results()
                .getFirst();
    }

    private String call(String command) {
        return new String(call(text(command)).value().toArray(), UTF_8);
    }

    private void fireTimers() {
        position = position.next();
        Effect.Execute.TimerTurn turn =
                new Effect.Execute.TimerTurn(new AgreedValues(DEADLINE, Bytes.EMPTY, Bytes.EMPTY), rules, Map.of());
        runner.execute(new Effect.Execute(position, List.of(), OptionalInt.empty(), Optional.of(turn)), early -> {});
    }

    private boolean migrate() {
        position = position.next();
        return !runner.execute(
                        new Effect.Execute(position, List.of(), OptionalInt.of(1), Optional.empty()), early -> {})
                .isMigrationUndone();
    }

    private static List<Bytes> keysOf(Iterable<StateMap.Entry> entries) {
        return StreamSupport.stream(entries.spliterator(), false)
                .map(StateMap.Entry::key)
                .toList();
    }

    private static Store restored(Store original, Store fresh) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (SnapshotWriter out = new SnapshotWriter(bytes, 0)) {
            original.snapshot(out);
        }
        fresh.restore(new SnapshotReader(new ByteArrayInputStream(bytes.toByteArray()), 0));
        return fresh;
    }

    @Test
    void noCodeOfTheServiceSeesOutcomesOrTimers() throws Exception {
        useLevel(8);
        call(keyed("a", text("put 60")));
        call("set 01");
        call("set 02");
        useLevel(9);
        List<Object> views = new ArrayList<>();
        look = state -> views.add(List.of(keysOf(state.withPrefix(Bytes.EMPTY)), state.size(), state.bytes()));

        assertThat(migrate()).isTrue();
        call("look 00");
        runner.read(new Effect.Read(new RequestId(CLIENT, 1, 1), Bytes.EMPTY));
        runner.call(new Effect.Predict(position, View.ZERO, List.of()), early -> {});
        store.serviceMap().changes(CLIENT, KeyRange.withPrefix(Bytes.EMPTY), position, position, position);
        fireTimers();

        assertThat(views).hasSizeGreaterThanOrEqualTo(7).containsOnly(List.of(List.of(Bytes.fromHex("60")), 1L, 2L));
    }

    @ParameterizedTest
    @CsvSource({"40,80", "ff,fe", "4040,40", "80,8080", "00,ffff"})
    void everyWayOfReadingMatchesAMapWithoutThem(String outcomes, String timers) throws IOException {
        List<Bytes> keys = Stream.of(
                        "", "00", "0000", "3f", "40", "4000", "4040", "41", "80", "8001", "81", "fe", "ff", "ff00",
                        "ffff")
                .map(Bytes::fromHex)
                .toList();
        NavigableSet<Bytes> expected = new TreeSet<>();
        Random random = new Random(1);
        store = new Store(outcomes, timers);
        host(store);
        for (int step = 0; step < 200; step++) {
            Bytes key = keys.get(random.nextInt(keys.size()));
            String command =
                    List.of("put", "put", "delete", "set", "cancel", "fail").get(random.nextInt(6));
            boolean isReserved = key.toHex().startsWith(outcomes) || key.toHex().startsWith(timers);
            call(keyed("key " + step, text(command + " " + key.toHex())));
            if (command.equals("put") && !isReserved) {
                expected.add(key);
            } else if (command.equals("delete")) {
                expected.remove(key);
            }
            if (step % 50 == 25) {
                store = restored(store, new Store(outcomes, timers));
                host(store);
            } else if (step % 50 == 40) {
                fireTimers();
            } else if (step % 5 == 4) {
                assertHoldsOnly(store.state(), expected, keys);
            }
        }
    }

    private static void assertHoldsOnly(StateMap state, NavigableSet<Bytes> expected, List<Bytes> bounds) {
        assertThat(state.size()).isEqualTo(expected.size());
        assertThat(state.bytes())
                .isEqualTo(expected.stream().mapToLong(key -> key.length() + 1).sum());
        for (Bytes from : bounds) {
            assertThat(state.get(from).isPresent()).isEqualTo(expected.contains(from));
            assertThat(keysOf(state.range(from, Optional.empty()))).isEqualTo(List.copyOf(expected.tailSet(from)));
            for (Bytes to : bounds) {
                List<Bytes> within = from.compareTo(to) < 0 ? List.copyOf(expected.subSet(from, to)) : List.of();
                assertThat(keysOf(state.range(from, Optional.of(to)))).isEqualTo(within);
                assertThat(keysOf(state.descending(from, Optional.of(to)))).isEqualTo(within.reversed());
            }
        }
    }

    @Test
    void aCallDoesNotPayForTheEntriesThatItCannotSee() {
        rules = new CallRules(9, rules.limits().with(Limit.MAX_CALL_READS, 20));
        host(store);
        for (int timer = 10; timer < 60; timer++) {
            call(keyed("key " + timer, text("set " + timer)));
        }
        look = state -> assertThat(state.withPrefix(Bytes.EMPTY)).isEmpty();

        assertThat(call("count 00")).isEqualTo("0");
        assertThat(call("look 00")).isEqualTo("done");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put 40", "put 4001", "delete 4000", "put 80ff", "delete 80"})
    void aWriteUnderAReservedPrefixIsRefusedUntilTheKeyBeginsWithOtherBytes(String command) {
        assertThat(call(command)).contains("are reserved", "begin with other bytes");

        assertThat(call(command.replace(" ", " 01"))).isEqualTo("done");
    }

    @Test
    void aMigrationThatWritesUnderAReservedPrefixFails() {
        look = state -> state.put(Bytes.fromHex("4001"), VALUE);

        assertThat(migrate()).isFalse();
    }

    @Test
    void aWatchShowsNoTimers() throws Exception {
        call("put 01");
        call("set 01");
        call("put 02");

        assertThat(store.serviceMap()
                        .changes(
                                CLIENT,
                                KeyRange.withPrefix(Bytes.EMPTY),
                                SequenceNumber.ZERO,
                                SequenceNumber.ZERO.next(),
                                position)
                        .changes())
                .extracting(Change::key)
                .containsExactly(Bytes.fromHex("02"));
    }

    @Test
    void level8ShowsThemAsRelease2Did() {
        useLevel(8);
        call(keyed("a", text("set 01")));

        assertThat(call("count 00")).as("the timer's two entries").isEqualTo("2");
        assertThat(call("put 80ff")).isEqualTo("done");
        assertThat(store.state().withPrefix(Bytes.fromHex("40"))).isNotEmpty();
    }

    /** Otherwise a replica that has just restarted would migrate another map than its peers. */
    @ParameterizedTest
    @ValueSource(ints = {8, 9})
    void aMapBehindAHandWrittenWrapperFollowsTheLevelBeforeItsFirstCall(int level) throws IOException {
        useLevel(8);
        call(keyed("a", text("put 60")));
        useLevel(level);
        List<Long> sizes = new ArrayList<>();
        look = state -> sizes.add(state.size());

        for (Store inner : List.of(restored(store, new Store()), store)) {
            host(new HandWritten(inner));
            migrate();
        }

        assertThat(sizes)
                .hasSize(2)
                .containsOnly(level == 9 ? 1L : store.serviceMap().view().size());
    }

    private final class NoDeletions extends ForwardingService {
        private final boolean stripsKey;

        NoDeletions(boolean stripsKey) {
            super(store);
            this.stripsKey = stripsKey;
        }

        @Override
        public byte[] execute(Operation operation) throws Exception {
            Operation call = stripsKey ? KeyedCalls.withoutKey(operation) : operation;
            seen.add(call.bytes());
            if (call.asString().startsWith("delete")) {
                throw new OperationRefusedException("no");
            }
            return super.execute(operation);
        }

        @Override
        public boolean mayWatch(ClientId client, KeyRange range) {
            return true;
        }
    }

    @ParameterizedTest
    @CsvSource({"8,true", "9,true", "9,false"})
    void noNumberOfKeysGetsACallPastAFilter(int level, boolean stripsKey) {
        useLevel(level);
        host(new NoDeletions(stripsKey));
        call("put 01");

        byte[] deletion = text("delete 01");
        for (int keys = 0; keys < 4; keys++) {
            assertThat(call(deletion).outcome()).isEqualTo(Result.Outcome.REFUSED);
            deletion = keyed("key " + keys, deletion);
        }

        assertThat(call("count 00")).isEqualTo("1");
    }

    @Test
    void aWrapperSeesNeitherKeysNorLookupsAndBothStillWork() {
        host(new NoDeletions(false));

        call(keyed("a", text("put 01")));
        Result lookup = call(KeyedFormat.question(Digest.sha256(text("a"))));
        assertThat(seen).containsExactly(Bytes.wrap(text("put 01")));
        assertThat(OutcomeFormat.answer(lookup.value().toArray()).orElseThrow().result())
                .isEqualTo(text("done"));
    }

    private ReplicatedService rebuildingOperations() {
        return new ForwardingService(store) {
            @Override
            public byte[] execute(Operation sent) throws Exception {
                return super.execute(operation(sent.toByteArray()));
            }
        };
    }

    @ParameterizedTest
    @CsvSource({"8,1,OK", "9,0,REFUSED"})
    void aRetryDoesNotRunAgainBehindAWrapperThatRebuildsOperations(int level, int runs, Result.Outcome outcome) {
        useLevel(level);
        host(rebuildingOperations());
        List<StateMap> executions = new ArrayList<>();
        look = executions::add;

        call(keyed("a", text("look 00")));
        Result retry = call(keyed("a", text("look 00")));

        assertThat(executions).hasSize(runs);
        assertThat(retry.outcome()).isEqualTo(outcome);
        assertThat(call("put 01")).as("without a key").isEqualTo("done");
    }

    @Test
    void aLookupDoesNotBecomeAnEmptyCallBehindAHandWrittenWrapper() {
        host(new HandWritten(rebuildingOperations()));

        Result lookup = call(KeyedFormat.question(Digest.sha256(text("a"))));

        assertThat(new String(lookup.value().toArray(), UTF_8)).contains("forward the original operation");
    }

    @Test
    void aWrapperMayAddItsOwnOperationAfterTheOriginal() {
        host(new ForwardingService(store) {
            @Override
            public byte[] execute(Operation sent) throws Exception {
                super.execute(sent);
                return super.execute(operation(text("count 00")));
            }
        });

        assertThat(call(keyed("a", text("put 01"))).value()).isEqualTo(Bytes.wrap(text("1")));
    }

    @Test
    void aLookupDoesNotShowWhatAWrapperHasRedacted() {
        host(new ForwardingService(store) {
            @Override
            public byte[] execute(Operation operation) throws Exception {
                super.execute(operation);
                return text("redacted");
            }

            @Override
            public boolean mayWatch(ClientId client, KeyRange range) {
                return !range.contains(Bytes.fromHex("01"));
            }
        });
        call(keyed("a", text("put 01")));

        Result lookup = call(KeyedFormat.question(Digest.sha256(text("a"))));

        assertThat(lookup.outcome()).isEqualTo(Result.Outcome.REFUSED);
    }

    @Test
    void aLookupIsRefusedBehindAWrapperThatCannotBeAsked() {
        host(new HandWritten(store));
        call(keyed("a", text("put 01")));

        Result lookup = call(KeyedFormat.question(Digest.sha256(text("a"))));

        assertThat(new String(lookup.value().toArray(), UTF_8)).contains("extend ServiceWrapper");
    }

    /** Otherwise a replica that has restarted since the raise would count other entries than its peers. */
    @Test
    void askingForTheSizeOutsideAHostChangesNoLaterResult() throws IOException {
        assertThat(store.state().size()).isZero();
        useLevel(8);
        call("put 80ff");
        useLevel(9);
        String running = call("count 00");

        host(restored(store, new Store()));

        assertThat(call("count 00")).isEqualTo(running);
    }

    @Test
    void everyAccessorOmitsTheKey() throws IOException {
        byte[] call = text("12345678");
        Operation operation = operation(keyed("a", call));

        assertThat(operation.toByteArray()).isEqualTo(call);
        assertThat(operation.asByteBuffer().remaining()).isEqualTo(call.length);
        assertThat(operation.asLong()).isEqualTo(operation(call).asLong());
        assertThat(operation).hasToString(operation(call).toString());
        assertThat(KeyedCalls.hasKey(KeyedCalls.withoutKey(operation))).isTrue();

        runner.call(new Effect.Predict(position, View.ZERO, List.of(operation)), early -> {});
        runner.read(new Effect.Read(new RequestId(CLIENT, 1, 1), operation.asSent()));
        assertThat(seen).containsExactly(Bytes.wrap(call), Bytes.wrap(call));
    }

    @Test
    void aTimerKeepsAKeyThatLooksLikeAKeyedCall() {
        Bytes key = Bytes.wrap(keyed("a", text("x")));
        call("set " + key.toHex());

        fireTimers();

        assertThat(seen).containsExactly(key);
    }

    @Test
    void aMapServiceThatAnswersWithoutItsMapCannotIgnoreAKey() {
        host(new MapService() {
            @Override
            public byte[] execute(Operation operation) {
                return text("done");
            }

            @Override
            protected byte[] execute(Operation operation, StateMap state) {
                throw new IllegalStateException("never called");
            }
        });

        assertThat(call(keyed("a", text("put 01"))).outcome()).isEqualTo(Result.Outcome.REFUSED);
    }

    @Test
    void aUnitTestFollowsTheLevelOfItsOperations() throws Exception {
        store.execute(operation(keyed("a", text("set 01"))));

        assertThat(store.state().size()).isZero();
        assertThatThrownBy(() -> store.execute(operation(text("put 40"))))
                .isInstanceOf(OperationRefusedException.class);
    }
}
