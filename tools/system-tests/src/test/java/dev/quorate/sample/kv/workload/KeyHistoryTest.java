package dev.quorate.sample.kv.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.KvResult.Applied;
import dev.quorate.sample.kv.KvResult.Done;
import dev.quorate.sample.kv.KvResult.Value;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.KvOperation.CompareAndSet;
import dev.quorate.sample.kv.format.KvOperation.Delete;
import dev.quorate.sample.kv.format.KvOperation.Get;
import dev.quorate.sample.kv.format.KvOperation.Put;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import dev.quorate.simulator.check.History;
import dev.quorate.simulator.check.Invocation;
import dev.quorate.simulator.check.Linearizability;
import dev.quorate.simulator.check.LinearizabilityVerdict;
import dev.quorate.simulator.check.ServiceModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.statistics.Statistics;
import org.junit.jupiter.api.Test;

class KeyHistoryTest {
    private static final Bytes KEY = Bytes.fromHex("00");
    private static final List<Bytes> VALUES = List.of(Bytes.fromHex("01"), Bytes.fromHex("02"));
    private static final int CLIENTS = 3;

    @Provide
    Arbitrary<Long> seeds() {
        return Arbitraries.longs();
    }

    /** Results are drawn at random, and compared with what the simulator's checker makes of the store itself. */
    @Property(tries = 1_000, seed = "1")
    void agreesWithTheSimulator(@ForAll("seeds") long seed) {
        List<Call> calls = randomCalls(new Random(seed));
        Optional<KeyHistory> violation = KeyHistory.of(calls).violation();

        assertThat(violation.isEmpty()).isEqualTo(simulatorAccepts(calls));
        violation.ifPresent(part -> assertThat(part.violation()).isPresent());
        Statistics.label("linearizable").collect(violation.isEmpty());
        Statistics.label("linearizable").coverage(coverage -> {
            coverage.check(true).percentage(p -> p > 15);
            coverage.check(false).percentage(p -> p > 15);
        });
    }

    @Test
    void onlyWhatContradictsEachOtherIsShown() {
        Call oldPut = call(0, new Put(KEY, VALUES.get(0)), 0, 1, new Done());
        Call read = call(1, new Get(KEY), 2, 3, new Value(Optional.of(VALUES.get(0))));
        Call put = call(0, new Put(KEY, VALUES.get(1)), 4, 7, new Done());
        Call rightRead = call(2, new Get(KEY), 5, 8, new Value(Optional.of(VALUES.get(1))));
        Call staleRead = call(1, new Get(KEY), 9, 10, new Value(Optional.of(VALUES.get(0))));
        Call later = call(0, new Delete(KEY), 11, 12, new Applied(true));

        assertThat(KeyHistory.of(List.of(oldPut, read, put, rightRead, later)).violation())
                .isEmpty();
        assertThat(KeyHistory.of(List.of(oldPut, read, put, rightRead, staleRead, later))
                        .violation())
                .contains(new KeyHistory(List.of(put, staleRead), false));
    }

    private static Call call(int client, KvOperation operation, long from, long to, KvResult result) {
        return new Call(client, operation, from, to, Optional.of(result));
    }

    /** Each client has one call at a time, and none after one without a result. */
    private static List<Call> randomCalls(Random random) {
        List<Call> calls = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            boolean hasResult = true;
            // No two events coincide: each client has every third moment.
            int time = client;
            for (int i = random.nextInt(4); i > 0 && hasResult; i--) {
                int from = time + CLIENTS * (1 + random.nextInt(4));
                int to = from + CLIENTS * (1 + random.nextInt(4));
                time = to;
                KvOperation operation = randomOperation(random);
                hasResult = random.nextInt(6) > 0;
                calls.add(
                        hasResult
                                ? call(client, operation, from, to, randomResult(operation, random))
                                : new Call(client, operation, from, Call.NEVER, Optional.empty()));
            }
        }
        return calls;
    }

    private static KvOperation randomOperation(Random random) {
        Bytes value = VALUES.get(random.nextInt(2));
        return switch (random.nextInt(6)) {
            case 0, 1 -> new Put(KEY, value);
            case 2 -> new Delete(KEY);
            case 3 -> new CompareAndSet(KEY, randomValue(random), value);
            default -> new Get(KEY);
        };
    }

    private static KvResult randomResult(KvOperation operation, Random random) {
        if (operation instanceof Put) {
            return new Done();
        }
        return operation instanceof Get ? new Value(randomValue(random)) : new Applied(random.nextBoolean());
    }

    private static Optional<Bytes> randomValue(Random random) {
        int choice = random.nextInt(3);
        return choice == 2 ? Optional.empty() : Optional.of(VALUES.get(choice));
    }

    private static boolean simulatorAccepts(List<Call> calls) {
        List<History.Call> same = calls.stream()
                .sorted((a, b) -> Long.compare(a.invokedNanos(), b.invokedNanos()))
                .map(call -> new History.Call(
                        new Invocation(
                                new ClientId(call.client()), Bytes.wrap(OperationFormat.encode(call.operation()))),
                        (int) call.invokedNanos(),
                        call.result().isPresent() ? (int) call.returnedNanos() : History.NEVER,
                        call.invokedNanos(),
                        call.returnedNanos(),
                        call.result().map(result -> Result.ok(Bytes.wrap(ResultFormat.encode(result))))))
                .toList();
        ServiceModel store = new ServiceModel(
                KeyValueStore::new,
                new CallRules(
                        Versions.newestLevel(),
                        Limits.defaults().with(Limit.MAX_RESULT_BYTES, KvLimits.MAX_RESULT_BYTES)),
                operation -> Optional.of(KEY),
                0);
        return new Linearizability<>(store, 100_000).verdict(new History(same, 1_000))
                instanceof LinearizabilityVerdict.Linearizable;
    }
}
