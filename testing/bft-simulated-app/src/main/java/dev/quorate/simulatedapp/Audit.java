package dev.quorate.simulatedapp;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.InvocationException;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.simulator.check.Invariant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/** Copies the journal as an auditor does, and checks {@code true-journal}. All processes share the copy. */
final class Audit {
    private final List<JournalEntry> copy = new ArrayList<>();
    private final Map<Long, JournalEntry> bookings = new TreeMap<>();

    /** The deadlines of the timers that have not fired, by order. */
    private final Map<Long, Instant> waiting = new TreeMap<>();

    /** Reads the journal to its end, which must then show an order whose outcome the process knows. */
    void check(AppProcess process, long order, boolean isBooked) throws Exception {
        long from = Math.max(0, copy.size() - 3);
        Optional<Journal.Page> page = read(process, from);
        while (page.isPresent() && page.get().hasMore()) {
            page = read(process, page.get().next());
        }
        process.world.judged(Invariant.TRUE_JOURNAL);
        JournalEntry entry = bookings.get(order);
        if (page.isPresent()
                && (entry == null
                        || entry.hasThrown() == isBooked
                        || !entry.client().equals(process.key()))) {
            process.violated(Invariant.TRUE_JOURNAL, "finds " + entry + " for order " + order);
        }
    }

    private Optional<Journal.Page> read(AppProcess process, long from) throws Exception {
        return process.attempt(() -> {
            try {
                Journal.Page page = Journal.read(process.client, from).join();
                page.entries()
                        .forEach(entry -> add(entry)
                                .ifPresent(fault ->
                                        process.violated(Invariant.TRUE_JOURNAL, "finds " + fault + ": " + entry)));
                return page;
            } catch (CompletionException e) {
                throw e.getCause() instanceof InvocationException failure ? failure : e;
            }
        });
    }

    /** Returns what is wrong with the entry. */
    Optional<String> add(JournalEntry entry) {
        if (entry.number() != copy.size()) {
            return faultUnless(
                    entry.number() < copy.size() && entry.equals(copy.get((int) entry.number())),
                    "a gap, or an entry that has changed");
        }
        boolean beginsBatch = copy.isEmpty()
                || entry.position().isAfter(copy.get(copy.size() - 1).position());
        copy.add(entry);
        if (entry.isTimer()) {
            Instant deadline = waiting.remove(order(entry));
            return faultUnless(
                    deadline != null && !deadline.isAfter(entry.time()), "a timer that is early, or does not wait");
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
