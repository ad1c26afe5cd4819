package dev.quorate.project.soak;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.journal.JournalRules;
import java.time.Duration;
import java.util.Map;

/** A {@link Bank} of bounded size. It filters no duplicates, so a call that runs twice takes two lines. */
public final class Books implements Bank {
    static final Duration JOURNAL_RETENTION = Duration.ofMinutes(6);
    static final int SCAN_BYTES = 100_000;

    /** Receives all lines of a replay on this thread. The bank itself keeps only the newest. */
    static final ThreadLocal<Map<Long, String>> REPLAYED = new ThreadLocal<>();

    private static final int KEPT_LINES = 1000;
    private static final int KEPT_SCANS = 16;

    record Hold(int account, int cents) {}

    private final StoredMap<Integer, Long> balances = new StoredMap<>(WatchRule.anyone());
    private final StoredMap<Long, String> log = new StoredMap<>(WatchRule.anyone());
    private final StoredMap<String, Hold> holds = new StoredMap<>();
    private final StoredMap<Long, byte[]> scans = new StoredMap<>();
    private final StoredTimers<String> releases = new StoredTimers<>(this::release);
    private final Agreed agreed;
    private long lines;
    private long trace;

    private Books(Agreed agreed) {
        this.agreed = agreed;
    }

    static ObjectService service() {
        return ObjectService.of(Bank.class, Books::new)
                .withJournal(JournalRules.since(0)
                        .keptFor(JOURNAL_RETENTION)
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> true));
    }

    @Override
    public long transfer(String id, int from, int to, int cents) {
        credit(from, -cents);
        credit(to, cents);
        return note(id);
    }

    @Override
    public long hold(String id, int account, int cents, int millis) {
        credit(account, -cents);
        holds.put(id, new Hold(account, cents));
        releases.set(id, agreed.time().plusMillis(millis));
        return note(id);
    }

    private void release(String id) {
        Hold hold = holds.get(id).orElseThrow();
        holds.remove(id);
        credit(hold.account(), hold.cents());
        note("release-" + id);
    }

    @Override
    public Statement file(String id, String scan, int length) {
        byte[] large = new byte[SCAN_BYTES];
        agreed.random().nextBytes(large);
        scans.put(lines % KEPT_SCANS, large);
        return new Statement(note(id), Bank.text(length));
    }

    @Override
    public Summary summary() {
        long money = balances.values(Span.all()).mapToLong(cents -> cents).sum()
                + holds.values(Span.all()).mapToLong(Hold::cents).sum();
        return new Summary(money, lines, holds.size(), trace);
    }

    @Override
    public String document(int length) {
        return Bank.text(length);
    }

    private void credit(int account, long cents) {
        balances.merge(account, cents, Long::sum);
    }

    private long note(String id) {
        log.put(++lines, id);
        log.remove(lines - KEPT_LINES);
        trace = 31 * trace
                + id.hashCode()
                + agreed.random().nextInt()
                + agreed.time().toEpochMilli();
        if (REPLAYED.get() != null) {
            REPLAYED.get().put(lines, id);
        }
        return lines;
    }
}
