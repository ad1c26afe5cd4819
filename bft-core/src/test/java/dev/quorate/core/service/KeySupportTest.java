package dev.quorate.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.core.wrapper.ServiceWrapper;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** No service executes an idempotency key as a part of its call. */
class KeySupportTest {
    private static final byte[] CALL = {1, 2, 3};
    private static final CallKey KEY = new CallKey("order-17");

    private final List<Bytes> executed = new ArrayList<>();
    private final List<Result.Outcome> outcomes = new ArrayList<>();
    private CallRules rules = CallRules.newest();

    private class Plain implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) throws Exception {
            executed.add(operation.bytes());
            return new byte[0];
        }

        @Override
        public void snapshot(SnapshotWriter out) {}

        @Override
        public void restore(SnapshotReader in) {}
    }

    private class OnMap extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            executed.add(operation.bytes());
            return new byte[0];
        }
    }

    private final class Keyed extends OnMap {
        private final KeyedCalls keyed = new KeyedCalls(this, Bytes.fromHex("ff"));

        @Override
        public byte[] execute(Operation operation) throws Exception {
            return keyed.execute(operation, super::execute);
        }
    }

    private final class HandWrittenWrapper extends Plain {
        private final ReplicatedService wrapped;

        HandWrittenWrapper(ReplicatedService wrapped) {
            this.wrapped = wrapped;
        }

        @Override
        public byte[] execute(Operation operation) throws Exception {
            return wrapped.execute(operation);
        }

        @Override
        public byte[] answerRefused(Operation operation, OperationRefusedException refusal) throws Exception {
            return wrapped.answerRefused(operation, refusal);
        }
    }

    /** Counts, in its replicated state, the calls that recoveries have refused. */
    private static final class CountingRefusals extends ServiceWrapper {
        private long refused;

        CountingRefusals(ReplicatedService wrapped) {
            super(wrapped);
        }

        @Override
        public byte[] answerRefused(Operation operation, OperationRefusedException refusal) throws Exception {
            refused++;
            return super.answerRefused(operation, refusal);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            out.writeLong(refused);
            wrapped().snapshot(out);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            refused = in.readLong();
            wrapped().restore(in);
        }
    }

    private BftClient clientOf(ReplicatedService service) {
        ServiceRunner runner = new ServiceRunner(service, rules, 0);
        return new BftClient() {
            @Override
            public CompletableFuture<byte[]> invoke(byte[] operation) {
                SequenceNumber at = new SequenceNumber(outcomes.size() + 1);
                Operation call = Operation.of(new ClientId(0), at, Bytes.wrap(operation), rules);
                Result result = runner.execute(new Effect.Execute(at, List.of(call)), early -> {})
                        .results()
                        .get(0);
                outcomes.add(result.outcome());
                return new CompletableFuture<>();
            }

            @Override
            public CompletableFuture<byte[]> read(byte[] operation) {
                return invoke(operation);
            }

            @Override
            public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
                return Map.of();
            }

            @Override
            public void close() {}
        };
    }

    private List<ReplicatedService> withWrappers(Supplier<ReplicatedService> service) {
        return List.of(service.get(), new ForwardingService(service.get()) {}, new HandWrittenWrapper(service.get()));
    }

    @Test
    void aServiceWithoutSupportRefusesKeyedCallsAndQuestions() {
        List<ReplicatedService> services = new ArrayList<>(withWrappers(Plain::new));
        services.addAll(withWrappers(OnMap::new));
        OnMap forgetful = new OnMap();
        var unusedKeys = new KeyedCalls(forgetful, Bytes.fromHex("ff"));
        services.add(forgetful);

        for (ReplicatedService service : services) {
            BftClient client = clientOf(service);
            var unusedCall = KEY.on(client).invoke(CALL);
            var unusedQuestion = KEY.outcome(client);
        }

        assertThat(executed).isEmpty();
        assertThat(outcomes).hasSize(14).containsOnly(Result.Outcome.REFUSED);
    }

    @Test
    void supportIsFoundThroughEveryKindOfWrapper() {
        for (ReplicatedService service : withWrappers(Keyed::new)) {
            BftClient client = KEY.on(clientOf(service));
            var unusedCall = client.invoke(CALL);
            var unusedRetry = client.invoke(CALL);
        }

        assertThat(executed).hasSize(3).containsOnly(Bytes.wrap(CALL));
        assertThat(outcomes).hasSize(6).containsOnly(Result.Outcome.OK);
    }

    @Test
    void aRestartDoesNotChangeTheStateOfAWrapper() {
        CountingRefusals running = new CountingRefusals(new Keyed());
        BftClient client = clientOf(running);
        var unusedFirst = new CallKey("first").on(client).invoke(CALL);
        var unusedSecond = new CallKey("second").on(client).invoke(CALL);

        CountingRefusals restarted = new CountingRefusals(new Keyed());
        var unusedBefore = new CallKey("first").on(clientOf(restarted)).invoke(CALL);
        var unusedAfter = new CallKey("second").on(clientOf(restarted)).invoke(CALL);

        assertThat(restarted.refused).isEqualTo(running.refused);
    }

    @Test
    void aWrapperMayLookAtTheCallsThatARecoveryRefuses() {
        List<Object> refusedOpcodes = new ArrayList<>();
        ReplicatedService logging = new ForwardingService(new Keyed()) {
            @Override
            public byte[] answerRefused(Operation operation, OperationRefusedException refusal) throws Exception {
                refusedOpcodes.add(KeyedCalls.withoutKey(operation).bytes().at(0));
                return super.answerRefused(operation, refusal);
            }
        };

        var _ = KEY.on(clientOf(logging)).invoke(CALL);

        assertThat(outcomes).containsExactly(Result.Outcome.OK);
        assertThat(refusedOpcodes).isEmpty();
    }

    @Test
    void aSecondKeyIsNotExecutedEither() {
        var _ = new CallKey("inner").on(KEY.on(clientOf(new Keyed()))).invoke(CALL);

        assertThat(executed).isEmpty();
        assertThat(outcomes).containsExactly(Result.Outcome.REFUSED);
    }

    @Test
    void level7KeepsItsResults() {
        rules = new CallRules(7, rules.limits());

        var unusedPlain = KEY.on(clientOf(new Plain())).invoke(CALL);
        var unusedOnMap = KEY.on(clientOf(new OnMap())).invoke(CALL);

        assertThat(executed).hasSize(2).noneMatch(Bytes.wrap(CALL)::equals);
    }
}
