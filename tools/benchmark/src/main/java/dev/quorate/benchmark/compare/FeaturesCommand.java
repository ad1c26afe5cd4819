package dev.quorate.benchmark.compare;

import dev.quorate.core.BftClient;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.journal.JournalRules;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code compare-etcd features}. One client has 64 puts of 100 bytes in flight. */
@Command(
        name = "features",
        sortOptions = false,
        description =
                "Measure what receipts, the journal and timers cost, in turns with a cluster that has none. Needs no etcd.")
final class FeaturesCommand implements Callable<Integer> {
    private static final int SET_AT_ONCE = 1000;

    @Mixin
    private final Turns turns = new Turns();

    @Option(
            names = "--timers",
            paramLabel = "N",
            defaultValue = "200000",
            description = "How many timers wait. A tenth as many become due at once (default: ${DEFAULT-VALUE}).")
    private int timers;

    /** The service. */
    public interface Values {
        /** Returns how many timers wait. */
        long put(long key, byte[] value);

        void setTimers(long firstKey, Instant deadline);
    }

    private static final class Stored implements Values {
        private final StoredMap<Long, byte[]> values = new StoredMap<>();
        private final StoredTimers<Long> timers =
                new StoredTimers<>(key -> put(key % Turns.KEYS, new byte[Turns.VALUE_BYTES]));

        @Override
        public long put(long key, byte[] value) {
            values.put(key, value);
            return timers.size();
        }

        @Override
        public void setTimers(long firstKey, Instant deadline) {
            for (int i = 0; i < SET_AT_ONCE; i++) {
                timers.set(firstKey + i, deadline);
            }
        }
    }

    @Override
    public Integer call() throws Exception {
        try (turns) {
            BftClient client = start(false);
            Runnable plain = puts(client);
            turns.compare(Turns.CALLERS, "plain", plain, "journal", puts(start(true)));
            // With one caller, the ratio of the rates is the inverse ratio of the latencies.
            turns.compare(1, "receipt", puts(Receipt.collecting(client, receipt -> {})), "plain", plain);

            BftClient withTimers = start(false);
            Values values = ObjectClient.of(Values.class, withTimers);
            Instant began = Instant.now();
            setTimers(values, 0, timers, began.plus(Duration.ofDays(1)));
            Duration setting = Duration.between(began, Instant.now());
            turns.compare(Turns.CALLERS, "plain", plain, "timers", puts(withTimers));
            fireAtOnce(values, Instant.now().plus(setting.dividedBy(3)).plusSeconds(1));
        }
        return 0;
    }

    private BftClient start(boolean hasJournal) throws IOException {
        return turns.connect(turns.start(() -> service(hasJournal), 1), 0);
    }

    private static ObjectService service(boolean hasJournal) {
        ObjectService service = ObjectService.of(Values.class, Stored::new);
        return hasJournal
                ? service.withJournal(
                        JournalRules.since(0).keptFor(Duration.ofDays(30)).bytesPerClient(1L << 30))
                : service;
    }

    private static Runnable puts(BftClient client) {
        Values values = ObjectClient.of(Values.class, client);
        return () -> put(values);
    }

    private static long put(Values values) {
        return values.put(Turns.anyKey(), new byte[Turns.VALUE_BYTES]);
    }

    private static void setTimers(Values values, long firstKey, int count, Instant deadline) {
        for (int i = 0; i < count; i += SET_AT_ONCE) {
            values.setTimers(firstKey + i, deadline);
        }
    }

    /** One caller keeps calling while the timers fire. */
    private void fireAtOnce(Values values, Instant deadline) throws InterruptedException {
        long others = put(values);
        setTimers(values, others, timers / 10, deadline);
        long due = put(values) - others;
        Thread.sleep(Duration.between(Instant.now(), deadline));
        LongSummaryStatistics nanos = new LongSummaryStatistics();
        for (long left = due; left > 0; ) {
            long began = System.nanoTime();
            left = put(values) - others;
            nanos.accept(System.nanoTime() - began);
        }
        System.out.printf(
                Locale.ROOT,
                "%d timers fired in %.1f s, beside %d calls of %.0f ms on average, and at most %.0f ms%n",
                due,
                nanos.getSum() / 1e9,
                nanos.getCount(),
                nanos.getAverage() / 1e6,
                nanos.getMax() / 1e6);
    }
}
