package dev.quorate.core;

import static dev.quorate.core.message.Result.NO_WRITES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.keyed.KeyedFormat;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The digest of each call's writes, as a replica gets it from its service. */
class CallWritesTest {
    private static final Digest KEY = Digest.sha256();
    private static final byte[] LOOKUP = KeyedFormat.question(KEY);

    /** A call is a list of steps. The step "?" writes a value that each replica has for itself. */
    private static final class Steps extends MapService {
        private final KeyedCalls keyed = new KeyedCalls(this, Bytes.fromHex("ff"));
        private final String own;

        Steps(String own) {
            this.own = own;
        }

        @Override
        public byte[] execute(Operation operation) throws Exception {
            return keyed.execute(operation, super::execute);
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) throws OperationRefusedException {
            for (String step : operation.asString().split(" ", -1)) {
                switch (step) {
                    case "read", "large" -> {}
                    case "refuse" -> throw new OperationRefusedException("no");
                    case "delete" -> state.delete(Bytes.wrap(text("a")));
                    default -> state.put(Bytes.wrap(text(step)), Bytes.wrap(text(step.equals("?") ? own : "")));
                }
            }
            return new byte[operation.asString().contains("large") ? ServiceRunner.PORTION_BYTES : 0];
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
        public void snapshot(SnapshotWriter out) throws IOException {
            wrapped.snapshot(out);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            wrapped.restore(in);
        }
    }

    private CallRules rules = new CallRules(9, CallRules.newest().limits().with(Limit.MAX_RESULT_BYTES, 8 << 20));
    private boolean needsReceipt;

    private static byte[] text(String text) {
        return text.getBytes(UTF_8);
    }

    private static byte[] keyed(String call) {
        return KeyedFormat.call(KEY, text(call));
    }

    private List<Long> batch(ReplicatedService service, byte[]... calls) {
        SequenceNumber at = SequenceNumber.ZERO.next();
        List<Operation> operations = Stream.of(calls)
                .map(call -> Operation.of(new ClientId(0), at, Bytes.wrap(call), rules))
                .map(call -> needsReceipt ? call.withReceipt(origin -> {}) : call)
                .toList();
        List<Long> digests = new ArrayList<>();
        Event.Executed last = new ServiceRunner(service, rules, 0)
                .execute(new Effect.Execute(at, operations), early -> digests.addAll(early.callWrites()));
        digests.addAll(last.callWrites());
        return digests;
    }

    private long digest(String own, String call) {
        return batch(new Steps(own), text(call)).getFirst();
    }

    private static Steps restored(ReplicatedService original) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (SnapshotWriter out = new SnapshotWriter(bytes, 0)) {
            original.snapshot(out);
        }
        Steps copy = new Steps("restarted");
        copy.restore(new SnapshotReader(new ByteArrayInputStream(bytes.toByteArray()), 0));
        return copy;
    }

    @Test
    void itCoversWhatACallLeavesBehindInWhicheverOrder() {
        assertThat(digest("x", "a b ?")).isEqualTo(digest("x", "? b a a"));
        assertThat(List.of(digest("x", "a ?"), digest("y", "a ?"), digest("x", "a ? delete"), digest("x", "?")))
                .doesNotHaveDuplicates()
                .doesNotContain(NO_WRITES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "? refuse", "delete"})
    void aCallThatChangesNothingHasNone(String call) {
        assertThat(batch(new Steps("x"), text("b"), text(call)).getLast()).isEqualTo(NO_WRITES);
    }

    @Test
    void itDoesNotDependOnTheOtherCallsOrThePortionsOfABatch() {
        assertThat(batch(new Steps("x"), text("? large"), text("a"), text("b large"), text("c")))
                .containsExactly(digest("x", "?"), digest("y", "a"), digest("y", "b"), digest("y", "c"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retriesAndLookupsCarryThatOfTheFirstExecution(boolean withReceipt) throws IOException {
        needsReceipt = withReceipt;
        Steps service = new Steps("x");

        assertThat(batch(service, text("a"), keyed("?"), text("b"), keyed("?"), LOOKUP))
                .containsExactly(
                        digest("x", "a"), digest("x", "?"), digest("x", "b"), digest("x", "?"), digest("x", "?"));
        assertThat(batch(restored(service), keyed("?"), LOOKUP)).containsOnly(digest("x", "?"));
    }

    /** That refusal tells the caller that the first call has run. */
    @Test
    void soDoesTheRefusalOfAReceiptForARetry() {
        Steps service = new Steps("x");
        batch(service, keyed("?"));
        needsReceipt = true;

        assertThat(batch(service, keyed("?"))).containsExactly(digest("x", "?"));
    }

    @Test
    void anOutcomeFromBeforeTheRaiseHasNone() {
        Steps service = new Steps("x");
        rules = new CallRules(8, rules.limits());
        batch(service, keyed("?"));
        rules = new CallRules(9, rules.limits());

        assertThat(batch(service, keyed("?"), LOOKUP)).containsOnly(NO_WRITES);
    }

    @Test
    void noWrapperHidesTheWrites() {
        ReplicatedService refusingTooLate = new ForwardingService(new Steps("x")) {
            @Override
            public boolean mayWatch(ClientId client, KeyRange range) {
                return true;
            }

            @Override
            public byte[] execute(Operation operation) throws Exception {
                throw new OperationRefusedException(super.execute(operation));
            }
        };

        for (ReplicatedService service : List.of(refusingTooLate, new HandWritten(new Steps("x")))) {
            assertThat(batch(service, text("a"), keyed("?"), keyed("?")).subList(1, 3))
                    .containsOnly(digest("x", "?"));
        }
        assertThat(batch(refusingTooLate, LOOKUP)).containsOnly(digest("x", "?"));
    }
}
