package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.storage.DiskUse;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.transport.NettyRuntime;
import dev.quorate.transport.metrics.ServiceMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A steady load for 31 days of agreed time, against the formulas in {@code quotas.md}. One client uses keys, and another none. */
@Tag("long")
class MonthOfQuotasTest {
    private static final Duration MONTH = Duration.ofDays(31);
    private static final Duration STEP = Duration.ofMinutes(10);
    private static final int CLIENTS = 2;
    private static final int CALLS_OF_A_CLIENT_PER_STEP = 15;
    private static final int RESULT_BYTES = 1024;

    // The figures of the manual.
    private static final Duration OUTCOME_RETENTION = Duration.ofDays(1);
    private static final Duration JOURNAL_RETENTION = Duration.ofDays(30);
    private static final int OUTCOME_BYTES = 182 + RESULT_BYTES;
    private static final int ENTRY_BYTES = 86 + RESULT_BYTES;
    private static final int ENTRY_BYTES_IN_THE_MAP = 147 + RESULT_BYTES;
    private static final double ALERT = 0.75;
    private static final int DISK_PER_MAP = 3;

    public interface Lottery {
        byte[] draw();
    }

    public interface AsyncLottery {
        CompletableFuture<byte[]> draw();
    }

    /** Its results are random, so that RocksDB cannot compress them. */
    static final class Drum implements Lottery {
        private final Agreed agreed;

        Drum(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public byte[] draw() {
            byte[] result = new byte[RESULT_BYTES];
            agreed.random().nextBytes(result);
            return result;
        }
    }

    private long keys;

    private static long bytes(Duration retention, int perCall) {
        return retention.dividedBy(STEP) * CALLS_OF_A_CLIENT_PER_STEP * perCall;
    }

    private static int quotaMib(Duration retention, int bytesPerCall) {
        return (int) Math.ceil(bytes(retention, bytesPerCall) / ALERT / (1 << 20));
    }

    private static TestCluster open(int keyedCallMib, int journalMib) {
        return TestCluster.of(() -> ObjectService.of(Lottery.class, Drum::new)
                        .withJournal(JournalRules.since(0)
                                .keptFor(Duration.ofDays(30))
                                .bytesPerClient(1L << 30)))
                .replicas(1)
                .clients(CLIENTS)
                .limit(Limit.KEYED_CALL_MIB, keyedCallMib)
                .limit(Limit.JOURNAL_MIB, journalMib)
                .open();
    }

    @Test
    void quotasFromTheFormulaRefuseNothingAndTheDiskStaysWithinItsOwn() {
        long map = bytes(OUTCOME_RETENTION, OUTCOME_BYTES) + CLIENTS * bytes(JOURNAL_RETENTION, ENTRY_BYTES_IN_THE_MAP);
        long mostDisk = 0;
        try (TestCluster cluster =
                open(quotaMib(OUTCOME_RETENTION, OUTCOME_BYTES), quotaMib(JOURNAL_RETENTION, ENTRY_BYTES))) {
            for (Duration now = Duration.ZERO; now.compareTo(MONTH) < 0; now = now.plus(STEP)) {
                assertThat(call(cluster, CALLS_OF_A_CLIENT_PER_STEP))
                        .as("refusals after %s", now)
                        .isEmpty();
                assertThat(metrics(cluster).quotaForecasts())
                        .as("after %s", now)
                        .isEmpty();
                assertThat(metrics(cluster).quotaRatios().values()).allMatch(used -> used <= ALERT);
                DiskUse disk = DiskUse.of(cluster.folder().storeDirectory(0)).orElseThrow();
                mostDisk = Math.max(mostDisk, disk.usedBytes());
            }
            System.out.println(metrics(cluster) + "; disk " + (mostDisk >> 20) + " MiB for " + (map >> 20));
            assertThat(metrics(cluster).quotaRatios().values()).allMatch(used -> used > ALERT / 2);
        }
        assertThat(mostDisk).isBetween(map / 2, DISK_PER_MAP * map);
    }

    @Test
    void quotasThatAreTooSmallAreForetoldWithinAnHour() {
        Map<Limit, Duration> foretold = new EnumMap<>(Limit.class);
        Map<Limit, Duration> refused = new EnumMap<>(Limit.class);
        try (TestCluster cluster = open(1, 16)) {
            for (Duration time = Duration.ZERO; time.compareTo(MONTH) < 0; time = time.plus(STEP)) {
                Duration now = time;
                if (now.toHours() == 0) {
                    // One call at a time, because a forecast from so few calls would notice the bursts.
                    for (int call = 0; call < CALLS_OF_A_CLIENT_PER_STEP; call++) {
                        assertThat(call(cluster, 1)).isEmpty();
                    }
                    metrics(cluster).quotaForecasts().forEach((limit, left) -> foretold.put(limit, now.plus(left)));
                } else {
                    call(cluster, CALLS_OF_A_CLIENT_PER_STEP).forEach(limit -> refused.putIfAbsent(limit, now));
                }
            }
        }
        System.out.println("foretold " + foretold + ", refused " + refused);
        assertThat(refused).containsOnlyKeys(Limit.KEYED_CALL_MIB, Limit.JOURNAL_MIB);
        assertThat(foretold).containsOnlyKeys(refused.keySet());
        refused.forEach((limit, time) ->
                assertThat(foretold.get(limit).toMinutes()).isCloseTo(time.toMinutes(), withinPercentage(10)));
    }

    /** Has each client make some calls, advances the time to match, and returns the quotas that have refused a call. */
    private Set<Limit> call(TestCluster cluster, int times) {
        List<CompletableFuture<byte[]>> calls = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            calls.add(draw(cluster.client(0)));
            calls.add(draw(new CallKey("key-" + keys++).on(cluster.client(1))));
        }
        Set<Limit> full = EnumSet.noneOf(Limit.class);
        for (CompletableFuture<byte[]> call : calls) {
            try {
                call.join();
            } catch (CompletionException e) {
                InvocationException refusal = (InvocationException) e.getCause();
                assertThat(refusal).matches(any -> Journal.isFull(any) || CallKey.isOverQuota(any));
                full.add(Journal.isFull(refusal) ? Limit.JOURNAL_MIB : Limit.KEYED_CALL_MIB);
            }
        }
        cluster.advance(STEP.multipliedBy(times).dividedBy(CALLS_OF_A_CLIENT_PER_STEP));
        return full;
    }

    private static CompletableFuture<byte[]> draw(BftClient client) {
        return ObjectClient.of(Lottery.class, AsyncLottery.class, client).draw();
    }

    private static ServiceMetrics metrics(TestCluster cluster) {
        return NettyRuntime.service(cluster.replica(0));
    }
}
