package dev.quorate.simulatedapp;

import com.google.protobuf.CodedInputStream;
import dev.quorate.objects.Span;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.simulator.check.Exemption;
import dev.quorate.simulator.check.Invariant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Copies the journal as an auditor does, and checks {@code true-journal}. All processes share the copy. */
final class Audit {
    /** Entries expire within a run, but most of them are read before that. */
    static final Duration KEPT_FOR = Duration.ofSeconds(6);

    private final LongSupplier lastOrder;
    private final NavigableMap<Long, JournalEntry> copy = new TreeMap<>();
    private final Map<Long, JournalEntry> bookings = new TreeMap<>();

    /** The deadlines of the timers that have not fired, by order. */
    private final Map<Long, Instant> waiting = new TreeMap<>();

    private long next;

    /** The booking or the timer of an order up to this one may have expired unread. */
    private long lastUncertainOrder;

    /** @param lastOrder gives the highest order that any process has placed */
    Audit(LongSupplier lastOrder) {
        this.lastOrder = lastOrder;
    }

    /** A client that is no reader gets no entries. It gets no proof either, once the journal has an entry. */
    static void checkNonReader(AppProcess process) throws Exception {
        requireRefused(process, "entries", Journal.read(process.client, 0));
        if (process.attempt(() -> process.tools.counters().add("visits", 1)).isPresent()) {
            requireRefused(process, "a proof", Ledger.BOOKINGS.prove(process.client, Span.key(1L)));
        }
    }

    private static void requireRefused(AppProcess process, String what, CompletableFuture<?> call) {
        process.await(call, Long.MAX_VALUE);
        if (!call.isCompletedExceptionally()) {
            process.violated(Invariant.TRUE_JOURNAL, "may not read the journal, and gets " + what);
        }
    }

    /** Reads the journal to its end, which must then show an order whose outcome the process knows. */
    void check(AppProcess process, long order, boolean isBooked) throws Exception {
        Optional<Journal.Page> page = read(process, order % 4 == 0 ? 0 : Math.max(0, next - 3));
        while (page.isPresent() && page.get().hasMore()) {
            page = read(process, Math.max(page.get().next(), next - 1));
        }
        process.world.judged(Invariant.TRUE_JOURNAL);
        JournalEntry entry = bookings.get(order);
        if (page.isPresent()
                && (entry == null
                        ? order > lastUncertainOrder
                        : (entry.hasThrown() == isBooked || !entry.client().equals(process.key())))) {
            process.violated(Invariant.TRUE_JOURNAL, "finds " + entry + " for order " + order);
        }
    }

    private Optional<Journal.Page> read(AppProcess process, long from) throws Exception {
        return process.attempt(() -> {
            Journal.Page page = AppProcess.resultOf(Journal.read(process.client, from));
            long first = from + page.missed();
            if (first > next) {
                process.world.exempt(Exemption.EXPIRED_UNREAD);
                next = first;
                lastUncertainOrder = lastOrder.getAsLong();
                waiting.clear();
            }
            for (JournalEntry entry : page.entries()) {
                add(entry)
                        .ifPresent(fault -> process.violated(Invariant.TRUE_JOURNAL, "finds " + fault + ": " + entry));
            }
            if (page.missed() > 0 && isTooYoung(first - 1, page.end())) {
                process.violated(Invariant.TRUE_JOURNAL, "misses entry " + (first - 1) + ", which has not expired");
            } else if (first < leastRemoved(page.end())) {
                process.violated(Invariant.TRUE_JOURNAL, "still finds entry " + first + ", which has expired");
            }
            return page;
        });
    }

    /** Whether a journal that ends before {@code end} must have this entry. Times never fall, so neighbours stand in for unread entries. */
    private boolean isTooYoung(long number, long end) {
        Map.Entry<Long, JournalEntry> older = copy.floorEntry(number);
        Map.Entry<Long, JournalEntry> newest = copy.ceilingEntry(end - 1);
        return older != null
                && newest != null
                && !hasExpired(older.getValue(), newest.getValue().time());
    }

    /** How many entries are gone if each new one has removed just one that had expired. */
    private long leastRemoved(long end) {
        long removed = 0;
        for (JournalEntry entry : copy.headMap(end).values()) {
            removed += hasExpired(copy.ceilingEntry(removed).getValue(), entry.time()) ? 1 : 0;
        }
        return removed;
    }

    private static boolean hasExpired(JournalEntry entry, Instant now) {
        return entry.time().plus(KEPT_FOR).isBefore(now);
    }

    /** Returns what is wrong with the entry. */
    Optional<String> add(JournalEntry entry) {
        if (entry.number() != next) {
            return faultUnless(
                    entry.number() < next && entry.equals(copy.getOrDefault(entry.number(), entry)),
                    "a gap, or an entry that has changed");
        }
        boolean beginsBatch = copy.isEmpty()
                || entry.position().isAfter(copy.lastEntry().getValue().position());
        copy.put(next++, entry);
        if (entry.isTimer()) {
            Instant deadline = waiting.remove(order(entry));
            return faultUnless(
                    deadline == null ? order(entry) <= lastUncertainOrder : !deadline.isAfter(entry.time()),
                    "a timer that is early, or does not wait");
        }
        if (beginsBatch && waiting.values().stream().anyMatch(entry.time()::isAfter)) {
            return Optional.of("a batch that ignores a due timer");
        }
        if (!entry.method().equals("Ledger.book")) {
            return Optional.empty();
        }
        if (!entry.hasThrown()) {
            waiting.put(order(entry), Ledger.Book.deadline(order(entry), entry.time()));
        }
        return faultUnless(bookings.put(order(entry), entry) == null, "an order twice");
    }

    private static Optional<String> faultUnless(boolean holds, String fault) {
        return holds ? Optional.empty() : Optional.of(fault);
    }

    /** The only argument of a booking or a timer. It follows the call's marker and description. */
    private static long order(JournalEntry entry) {
        try {
            CodedInputStream call =
                    CodedInputStream.newInstance(entry.operation().toArray());
            call.skipRawBytes(Long.BYTES);
            call.skipRawBytes(call.readUInt32() + (entry.isTimer() ? 1 : 0)); // A key has a flag for null.
            return call.readSInt64();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
