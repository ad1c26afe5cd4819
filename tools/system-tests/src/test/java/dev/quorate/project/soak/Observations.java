package dev.quorate.project.soak;

import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.receipt.Receipt;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.core.JacksonException;

/** What the clients were told. Some of it is checked at once, and the rest against the replay. Thread-safe. */
final class Observations {
    interface Step {
        void run() throws Exception;
    }

    /** The lines of the bank's log that one watch has reported. */
    final class Watcher {
        private final String name;
        private final Map<Long, String> seen = new ConcurrentHashMap<>();
        private volatile long last;
        private boolean maySkip = true;

        private Watcher(String name) {
            this.name = name;
        }

        void onGap() {
            findings.require(areGapsExplained, name + " has a gap", "after line " + last);
            gaps.incrementAndGet();
            maySkip = true;
        }

        void onLine(long line, String id) {
            findings.require(
                    maySkip ? line > last : line == last + 1,
                    name + " skips or repeats a change",
                    line + " after " + last);
            seen.put(line, id);
            last = line;
            maySkip = false;
        }
    }

    private final Findings findings;
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private final AtomicLong newestLine = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong gaps = new AtomicLong();
    private volatile boolean areGapsExplained;

    Observations(Findings findings) {
        this.findings = findings;
    }

    /** A replica forgets the recent changes when it restarts, so a watch may have a gap if several have just done so. */
    void allowGaps(boolean areAllowed) {
        areGapsExplained = areAllowed;
    }

    /** Returns whether a step has succeeded. A fault may delay a call or cut a connection, but explains no other failure. */
    boolean attempt(Step step) throws InterruptedException {
        try {
            step.run();
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            Throwable failure = e instanceof ExecutionException ? e.getCause() : e;
            boolean isExpected = (failure instanceof IOException && !(failure instanceof JacksonException))
                    || (failure instanceof InvocationException known
                            && Set.of(Reason.TIMEOUT, Reason.OVERLOADED).contains(known.reason()));
            findings.require(isExpected, "a call of " + Thread.currentThread().getName() + " fails", failure);
            failures.incrementAndGet();
            return false;
        }
    }

    /** @param call returns its line */
    void write(String id, Callable<Long> call) throws Exception {
        long line = call.call();
        Long earlier = acknowledged.put(id, line);
        findings.require(earlier == null || earlier == line, "a key has two outcomes", id);
        newestLine.accumulateAndGet(line, Math::max);
    }

    void read(Callable<Bank.Summary> call) throws Exception {
        long known = newestLine.get();
        Bank.Summary summary = call.call();
        findings.require(summary.money() == 0, "money is not conserved", summary);
        findings.require(summary.lines() >= known, "a read is stale", summary + " after line " + known);
        newestLine.accumulateAndGet(summary.lines(), Math::max);
    }

    Queue<Receipt> receipts() {
        return receipts;
    }

    Watcher newWatcher(String name) {
        Watcher watcher = new Watcher(name);
        watchers.add(watcher);
        return watcher;
    }

    boolean haveWatchersReached(long line) {
        return watchers.stream().allMatch(watcher -> watcher.last >= line);
    }

    /** @param truth the id on each line of the replay */
    void compareWith(Map<Long, String> truth) {
        int distinct = Set.copyOf(truth.values()).size();
        findings.require(distinct == truth.size(), "a call or timer ran twice", truth.size() - distinct + " times");
        acknowledged.forEach(
                (id, line) -> findings.require(id.equals(truth.get(line)), "an acknowledged write is lost", id));
        for (Watcher watcher : watchers) {
            watcher.seen.forEach((line, id) ->
                    findings.require(id.equals(truth.get(line)), watcher.name + " reports a false change", id));
        }
    }

    @Override
    public String toString() {
        return "%d acknowledged writes, %d receipts, %d failed attempts, %d gaps in watches"
                .formatted(acknowledged.size(), receipts.size(), failures.get(), gaps.get());
    }
}
