package dev.quorate.core.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReadResult;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.core.TestOperations;
import dev.quorate.core.Versions;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.storage.MemoryEngine;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** From level 3 on, a call that fails in the same way everywhere changes nothing, and its client gets the reason. */
class ContainedCallsTest {
    private static final CallRules LEVEL_1 = new CallRules(1, Limits.defaults());
    private static final SequenceNumber FIRST = new SequenceNumber(1);
    private static final Limits LIMITS = Limits.defaults()
            .with(Limit.MAX_CALL_READS, 100)
            .with(Limit.MAX_CALL_READ_BYTES, 50_000)
            .with(Limit.MAX_CALL_NODE_BYTES, 200_000)
            .with(Limit.MAX_RESULT_BYTES, 200);
    private static final CallRules RULES = new CallRules(Versions.newestLevel(), LIMITS);

    private final Scripted service = new Scripted();
    private final ServiceRunner runner = new ServiceRunner(service, RULES, 0);

    private static final class Scripted extends MapService {
        private Function<StateMap, byte[]> script;
        private int field;

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return script.apply(state);
        }

        @Override
        protected ReadResult read(Operation operation, StateMap state) {
            return ReadResult.of(script.apply(state));
        }

        @Override
        public int newestServiceVersion() {
            return 1;
        }

        @Override
        protected void migrateToVersion(int version, StateMap state) {
            field++;
            var _ = script.apply(state);
        }

        @Override
        protected StateView freezeFields() {
            int frozen = field;
            return out -> out.writeInt(frozen);
        }

        @Override
        protected void restoreFields(SnapshotReader in) throws IOException {
            field = in.readInt();
        }
    }

    private static Bytes key(int number) {
        return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    private static Function<StateMap, byte[]> doing(Consumer<StateMap> steps) {
        return state -> {
            steps.accept(state);
            return new byte[0];
        };
    }

    private Result call(CallRules rules, Function<StateMap, byte[]> script) {
        service.script = script;
        Operation operation = Operation.of(new ClientId(0), FIRST, Bytes.EMPTY, rules);
        return runner.execute(new Effect.Execute(FIRST, List.of(operation)), early -> {})
                .results()
                .get(0);
    }

    private void fill(int entries, int valueBytes) {
        call(
                LEVEL_1,
                doing(state ->
                        IntStream.range(0, entries).forEach(i -> state.put(key(i), Bytes.wrap(new byte[valueBytes])))));
    }

    private void assertRefused(String reason, Function<StateMap, byte[]> script) {
        long before = service.state().size();
        Result result = call(RULES, state -> {
            state.put(key(-1), Bytes.EMPTY);
            return script.apply(state);
        });

        assertThat(result.outcome()).isEqualTo(Result.Outcome.REFUSED);
        assertThat(new String(result.value().toArray(), UTF_8)).contains(reason);
        assertThat(service.state().size()).isEqualTo(before);
    }

    private static Function<StateMap, byte[]> reading(int entries) {
        return doing(state -> IntStream.range(0, entries).forEach(i -> state.get(key(i))));
    }

    @Test
    void readsAreCountedUpToTheirLimit() {
        fill(200, 1);

        assertThat(call(RULES, reading(100)).outcome()).isEqualTo(Result.Outcome.OK);
        assertRefused("maxCallReads", reading(101));
        assertRefused(
                "maxCallReads", doing(state -> state.withPrefix(Bytes.EMPTY).forEach(entry -> {})));
        assertRefused("maxCallReads", state -> reading(101).apply(service.state()));
    }

    @Test
    void soAreTheirBytes() {
        fill(10, 10_000);

        assertRefused("maxCallReadBytes", reading(5));
    }

    @Test
    void aFastReadHasTheSameBudget() {
        service.script = reading(101);

        assertThat(runner.read(new Effect.Read(new RequestId(new ClientId(0), 1, 1), Bytes.EMPTY))
                        .result()
                        .outcome())
                .isEqualTo(Result.Outcome.REFUSED);
    }

    @Test
    void aServiceCannotGoOnByCatchingTheException() {
        assertRefused("maxCallReads", state -> {
            try {
                return reading(101).apply(state);
            } catch (RuntimeException e) {
                return new byte[0];
            }
        });
        assertRefused("maxCallReads", state -> {
            try {
                return reading(101).apply(state);
            } catch (RuntimeException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    /** One replica holds the tree on its heap, and another has stored it. */
    @Test
    void rewrittenNodesAreCountedAlikeWhetherTheyAreStoredOrNot() throws IOException {
        fill(5000, 100);
        List<Integer> reached = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            AtomicInteger writes = new AtomicInteger();
            assertRefused("maxCallNodeBytes", doing(state -> {
                while (writes.get() < 250) {
                    state.put(key(20 * writes.getAndIncrement()), Bytes.EMPTY);
                }
            }));
            reached.add(writes.get());
            runner.takeSnapshot(new Effect.TakeSnapshot(FIRST, Bookkeeping.of(Bytes.EMPTY)))
                    .storeMap();
        }

        assertThat(reached.get(0)).isEqualTo(reached.get(1)).isGreaterThan(40);
        assertThat(call(RULES, doing(state -> IntStream.range(0, 5000).forEach(i -> state.put(key(7), key(i)))))
                        .outcome())
                .as("a node counts once")
                .isEqualTo(Result.Outcome.OK);
    }

    @Test
    void aFailedAssertionIsContainedFromLevelThreeOnAndNoOtherErrorIs() {
        Function<StateMap, byte[]> failing = state -> {
            throw new AssertionError("differs between machines");
        };

        assertRefused("AssertionError", failing);
        assertThatThrownBy(() -> call(LEVEL_1, failing)).hasMessage("differs between machines");
        assertThatThrownBy(() -> call(RULES, state -> {
                    throw new StackOverflowError();
                }))
                .isInstanceOf(StackOverflowError.class);
    }

    /** A replica that has restarted meanwhile does not know them, and would seem to differ. */
    @Test
    void writesFromBeforeLevelThreeAreInNoLaterChecksum() {
        fill(1, 1);
        assertRefused("maxCallReads", reading(101));

        assertThat(runner.calls().after(SequenceNumber.ZERO).get(FIRST).writes())
                .isEmpty();
    }

    @Test
    void aWriteWhoseResultIsTooLargeIsUndone() {
        assertRefused("maxResultBytes", state -> new byte[201]);
        assertThat(call(RULES, state -> new byte[201]).outcome()).isEqualTo(Result.Outcome.RESULT_TOO_LARGE);
    }

    @Test
    void aFailedMigrationLeavesTheStateOfAReplicaThatNeverTriedIt() throws IOException {
        service.serviceMap().attach(MapStore.open(new MemoryEngine(), new MapStore.Memory(0, 1000)));
        fill(500, 100);
        Digest before = root();
        service.script = doing(state -> {
            state.withPrefix(Bytes.EMPTY).forEach(entry -> state.put(entry.key(), Bytes.EMPTY));
            state.put(Bytes.wrap(new byte[StateMap.MAX_KEY_BYTES + 1]), Bytes.EMPTY);
        });

        assertThat(runner.execute(new Effect.Execute(FIRST, List.of(), OptionalInt.of(1)), early -> {})
                        .isMigrationUndone())
                .isTrue();
        assertThat(root()).isEqualTo(before);
        assertThat(service.state().withPrefix(Bytes.EMPTY))
                .hasSize(500)
                .allMatch(entry -> entry.value().length() == 100);
    }

    private Digest root() throws IOException {
        ServiceRunner.PendingSnapshot snapshot =
                runner.takeSnapshot(new Effect.TakeSnapshot(FIRST, Bookkeeping.of(Bytes.EMPTY)));
        snapshot.storeMap();
        return snapshot.write().image().root(FIRST);
    }

    /** A wrapper restores the map entry by entry, so a replica that has restarted has other nodes than its peers. */
    @Test
    void fromLevelFourOnTheNodesOfAWrappedMapAreNotCounted() throws Exception {
        CallRules fourth = new CallRules(4, LIMITS);
        Operation operation = TestOperations.of(new ClientId(0), FIRST, Bytes.EMPTY);
        Scripted wrapped = new Scripted();
        fill(500, 1000);
        wrapped.script = service.script;
        wrapped.execute(operation.withRules(fourth));

        assertThat(call(fourth, wrapped.script).outcome()).isEqualTo(Result.Outcome.REFUSED);
        assertThatThrownBy(() -> wrapped.execute(operation.withRules(new CallRules(3, LIMITS))))
                .isInstanceOf(OperationRefusedException.class);
        assertThat(wrapped.execute(operation.withRules(fourth))).isEmpty();
        wrapped.script = reading(101);
        assertThatThrownBy(() -> wrapped.execute(operation.withRules(fourth)))
                .isInstanceOf(OperationRefusedException.class);
    }

    @Test
    void callsThatUseMoreThanHalfOfTheirBudgetAreLoggedEverMoreRarely() {
        Logger logger = (Logger) LoggerFactory.getLogger("dev.quorate.core.map.BudgetWarnings");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            IntStream.of(50, 51, 101, 53).forEach(entries -> call(RULES, reading(entries)));
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .satisfiesExactly(
                        line -> assertThat(line).contains("51 of maxCallReads=100", "client 0"),
                        line -> assertThat(line).contains("101 of maxCallReads=100"));
    }
}
