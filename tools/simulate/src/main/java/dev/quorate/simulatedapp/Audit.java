package dev.quorate.simulatedapp;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.store.Chain;
import dev.quorate.objects.journal.store.JournalHead;
import dev.quorate.objects.journal.store.JournalRead;
import dev.quorate.objects.journal.store.StoredEntry;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Situation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/** Copies the journal as an auditor does, and checks {@code true-journal}. All processes share the copy. */
final class Audit {
    /** Entries expire within a run, but most of them are read before that. */
    static final Duration KEPT_FOR = Duration.ofSeconds(6);

    /** Outlasts the outage before a recovery, so that the whole journal can be checked afterwards. */
    static final Duration KEPT_THROUGH_OUTAGE = Duration.ofDays(30);

    private final Duration keptFor;
    private final LongSupplier lastOrder;
    private final NavigableMap<Long, JournalEntry> copy = new TreeMap<>();
    private final Map<Long, JournalEntry> bookings = new TreeMap<>();

    private final Map<Long, JournalEntry> reminders = new TreeMap<>();

    /** The deadlines of the timers that have not fired, by order. */
    private final Map<Long, Instant> waiting = new TreeMap<>();

    /** Each owner's failing timers. Never iterated over. */
    private final Map<ClientId, FailingTimers> failing = new HashMap<>();

    /** The link before each entry. */
    private final Map<Long, Digest> links = new TreeMap<>();

    private long next;

    /** The booking or the timer of an order up to this one may have expired unread. */
    private long lastUncertainOrder;

    /** @param lastOrder gives the highest order that any process has placed */
    Audit(LongSupplier lastOrder, Duration keptFor) {
        this.keptFor = keptFor;
        this.lastOrder = lastOrder;
    }

    /** A client that is no reader gets no entries. */
    static void checkNonReader(AppProcess process) {
        CompletableFuture<?> read = Journal.read(process.client, 0);
        process.await(read, Long.MAX_VALUE);
        if (!read.isCompletedExceptionally()) {
            process.violated(Invariant.TRUE_JOURNAL, "may not read the journal, and gets entries");
        }
    }

    /** Reads the journal to its end, which must then show an order whose outcome the process knows. */
    void check(AppProcess process, long order, boolean isBooked) throws Exception {
        if (order % 4 == 1) {
            process.attempt(Executors.callable(() -> checkHead(process), true));
        }
        boolean isAtEnd = readToEnd(process, order % 4 == 0 ? 0 : Math.max(0, next - 3));
        process.world.judged(Invariant.TRUE_JOURNAL);
        JournalEntry entry = bookings.get(order);
        if (isAtEnd
                && (entry == null
                        ? order > lastUncertainOrder
                        : (hasSucceeded(entry) != isBooked || !entry.client().equals(process.key())))) {
            process.violated(Invariant.TRUE_JOURNAL, "finds " + entry + " for order " + order);
        }
        if (!bookings.isEmpty()) {
            long any = process.random.pick(List.copyOf(bookings.keySet()));
            process.attempt(Executors.callable(() -> checkSlip(process, any), true));
            process.attempt(() -> checkIndexes(process));
        }
    }

    /**
     * Audits the whole journal anew, until all timers have fired. The journal must agree with the state, and with this copy as far as
     * the recovery has changed nothing.
     */
    void checkRecovery(AppProcess process, SequenceNumber unchanged) throws Exception {
        Audit again = new Audit(lastOrder, keptFor);
        Ledger ledger = ObjectClient.of(Ledger.class, process.client);
        do {
            process.insist(() -> AppProcess.resultOf(ledger.visit())); // Its batch exposes a lost timer.
            process.pauseUntil(process.deadline(Duration.ofMillis(500)));
        } while (!again.readToEnd(process, again.next) || !again.waiting.isEmpty());

        process.world.judged(Invariant.TRUE_JOURNAL);
        for (JournalEntry entry : copy.values()) {
            if (!entry.position().isAfter(unchanged) && !entry.equals(again.copy.get(entry.number()))) {
                process.violated(Invariant.TRUE_JOURNAL, "misses an entry after the recovery: " + entry);
            } else if (!entry.position().isAfter(unchanged)) {
                again.checkLink(process, entry.number() + 1, links.get(entry.number() + 1));
            }
        }
        process.inParallel(LongStream.rangeClosed(1, lastOrder.getAsLong())
                .<Fibers.Body>mapToObj(order ->
                        () -> process.insist(Executors.callable(() -> again.checkSlip(process, order), true)))
                .toList());
        process.insist(() -> checkIndexes(process));
        // Only the outage delays a timer for so long.
        if (again.reminders.values().stream()
                .anyMatch(timer ->
                        Duration.between(again.bookings.get(order(timer)).time(), timer.time())
                                        .toMinutes()
                                > 10)) {
            process.world.situations().reached(Situation.TIMER_OUTLASTS_RECOVERY);
        }
    }

    /** Checks the slips of the first service version, once its timers have fired and the next version is in force. Returns false until then. */
    boolean checkUpgrade(AppProcess process) throws Exception {
        if (!readToEnd(process, next) || !isUpgraded()) {
            return false;
        }
        List<Long> old = bookings.keySet().stream()
                .filter(order -> bookings.get(order).serviceVersion() == 0)
                .toList();
        if (old.stream().anyMatch(waiting::containsKey)) {
            return false;
        }
        for (long order : old) {
            process.attempt(Executors.callable(() -> checkSlip(process, order), true));
        }
        boolean isFilled = process.attempt(() -> checkIndexes(process)).orElse(false);
        if (isFilled && old.size() > 1) {
            process.world.situations().reached(Situation.INDEX_FILLED);
        }
        return isFilled;
    }

    /** Checks {@code true-indexes}, and returns whether the second release's index was among them. */
    private static boolean checkIndexes(AppProcess process) {
        Map<String, Boolean> verdicts =
                ObjectClient.of(Ledger.class, process.client).compareIndexes();
        process.world.judged(Invariant.TRUE_INDEXES);
        if (verdicts.containsValue(false) || verdicts.isEmpty()) {
            process.violated(
                    Invariant.TRUE_INDEXES, "finds that indexes equal their functions as follows: " + verdicts);
        }
        return verdicts.containsKey("Ledger.byState");
    }

    private static boolean isReminder(JournalEntry entry) {
        return entry.isTimer() && entry.method().equals("Ledger.reminders");
    }

    private boolean isUpgraded() {
        return !copy.isEmpty() && copy.lastEntry().getValue().serviceVersion() > 0;
    }

    /** Clients of both releases must find the slip that the journal's entries about an order imply. */
    private void checkSlip(AppProcess process, long order) {
        Optional<JournalEntry> booking =
                Optional.ofNullable(bookings.get(order)).filter(Audit::hasSucceeded);
        JournalEntry timer = reminders.get(order);
        Optional<Releases.First.Slip> slip =
                ObjectClient.of(Releases.First.class, process.client).slip(order);
        int count = slip.map(Releases.First.Slip::reminders).orElse(0);
        if (slip.isPresent() != booking.isPresent()
                || (timer == null ? count > 1 : count != (hasSucceeded(timer) ? 1 : 0))) {
            process.violated(Invariant.TRUE_JOURNAL, "finds " + slip + " after " + booking + " and " + timer);
        } else if (booking.isPresent() && isUpgraded()) {
            Optional<Instant> expected =
                    booking.filter(entry -> entry.serviceVersion() > 0).map(JournalEntry::time);
            Optional<Releases.Second.Slip> whole =
                    ObjectClient.of(Releases.Second.class, process.client).slip(order);
            if (!whole.orElseThrow().booked().equals(expected)) {
                process.violated(Invariant.TRUE_JOURNAL, "finds " + whole + " after " + booking);
            } else if (expected.isEmpty()) {
                process.world.situations().reached(Situation.OLD_VALUE_READ);
            }
        }
    }

    private static boolean hasSucceeded(JournalEntry entry) {
        return entry.outcome() == CallKey.Outcome.Kind.RETURNED && !entry.hasThrown();
    }

    /** Returns false if a call has failed. */
    private boolean readToEnd(AppProcess process, long from) throws Exception {
        Optional<Journal.Page> page = read(process, from);
        while (page.isPresent() && page.get().hasMore()) {
            page = read(process, Math.max(page.get().next(), next - 1));
        }
        return page.isPresent();
    }

    /** Every read must give the same link before an entry, whatever has expired, crashed or been transferred meanwhile. */
    private void checkLink(AppProcess process, long number, Digest link) {
        if (!link.equals(links.computeIfAbsent(number, first -> link)) || link.equals(Chain.START) != (number == 0)) {
            process.violated(Invariant.TRUE_JOURNAL, "finds the chain broken before entry " + number);
        }
    }

    private void checkHead(AppProcess process) {
        JournalHead head = JournalHead.decode(AppProcess.resultOf(process.client.read(JournalHead.CALL.toArray())));
        checkLink(process, head.end(), head.link());
    }

    private Optional<Journal.Page> read(AppProcess process, long from) throws Exception {
        return process.attempt(() -> {
            JournalRead.PageAssembler assembler = new JournalRead.PageAssembler(from);
            Journal.Page page = AppProcess.resultOf(JournalRead.page(process.client, assembler));
            for (StoredEntry entry : assembler.entries()) {
                checkLink(process, entry.content().number(), entry.previous());
                checkLink(process, entry.content().number() + 1, entry.link());
            }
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
                if (isReminder(entry)
                        && bookings.getOrDefault(order(entry), entry).serviceVersion() < entry.serviceVersion()) {
                    process.world.situations().reached(Situation.TIMER_OUTLASTS_VERSION);
                }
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

    private boolean hasExpired(JournalEntry entry, Instant now) {
        return entry.time().plus(keptFor).isBefore(now);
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
        if (isReminder(entry)) {
            reminders.put(order(entry), entry);
            if (entry.outcome() == CallKey.Outcome.Kind.FAILED) {
                failingOf(entry.client()).onFirstFailure(entry.time());
            }
            Instant deadline = waiting.remove(order(entry));
            return faultUnless(
                    deadline == null ? order(entry) <= lastUncertainOrder : !deadline.isAfter(entry.time()),
                    "a timer that is early, or does not wait");
        }
        if (beginsBatch && !entry.isTimer() && !assumeRetriesAt(entry.time())) {
            return Optional.of("a batch that ignores a due timer");
        }
        if (!entry.method().equals("Ledger.book")) {
            return Optional.empty();
        }
        if (hasSucceeded(entry)) {
            waiting.put(order(entry), Ledger.Book.deadline(order(entry), entry.time()));
        }
        return faultUnless(bookings.put(order(entry), entry) == null, "an order twice");
    }

    /** Assumes that each client with a due timer has spent its turn on a failed retry. Returns false if one had no retry due. */
    private boolean assumeRetriesAt(Instant time) {
        return waiting.keySet().stream()
                .filter(order -> time.isAfter(waiting.get(order)))
                .map(order -> bookings.get(order).client())
                .distinct()
                .allMatch(owner -> failingOf(owner).retryAt(time));
    }

    private FailingTimers failingOf(ClientId owner) {
        return failing.computeIfAbsent(owner, _ -> new FailingTimers());
    }

    private static Optional<String> faultUnless(boolean holds, String fault) {
        return holds ? Optional.empty() : Optional.of(fault);
    }

    /** The only argument of a booking or a timer. It follows the call's marker and description. */
    private static long order(JournalEntry entry) {
        if (entry.isTimer()
                && entry.outcome() == CallKey.Outcome.Kind.REFUSED
                && entry.operation().isEmpty()) {
            // A recovery records only the timer's key in the map, which ends with the order, its sign bit flipped.
            return entry.unread().last(Long.BYTES).unsafeBuffer().getLong() ^ Long.MIN_VALUE;
        }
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
