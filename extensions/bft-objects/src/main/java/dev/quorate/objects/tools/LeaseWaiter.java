package dev.quorate.objects.tools;

import dev.quorate.objects.Entries;
import dev.quorate.objects.Span;
import dev.quorate.objects.Watch.Change;
import dev.quorate.objects.Watch.Changes;
import dev.quorate.objects.tools.host.Waiter;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Waits until a call about an object with leases is worth making. For one thread.
 *
 * <p>There are two reasons for one. The keys that concern this client have changed: a handover wakes only the next in the wait
 * queue. Or a lease has expired, which the replicas notice only in a call. For that, every waiter follows the object's
 * {@link LineState#due}, at leisure. The first in the wait queue calls when it has passed, and the others only if that changes
 * nothing.
 */
final class LeaseWaiter<K, V> implements AutoCloseable {
    private static final Entries<ObjectId, LineState> LINES =
            Entries.ofMap(ToolboxCalls.class, "lines", ObjectId.class, LineState.class);

    /** The pause between two answers about the wait queue. No new end is nearer than an offer's. */
    private static final long LEISURE = LineTable.OFFER.toNanos();

    private static final long FIRST_DELAY = Duration.ofMillis(200).toNanos();
    private static final long DELAY_PER_PLACE = Duration.ofMillis(500).toNanos();
    private static final long MOST_PLACES = 20;

    private final Waiter waiter;
    private final Feed<K, V> own;
    private final Predicate<Change<K, V>> wakes;
    private final Feed<ObjectId, LineState> line;
    private long quietUntil;

    LeaseWaiter(Caller caller, ObjectId id, Entries<K, V> entries, Span<K> span, Predicate<Change<K, V>> wakes) {
        this.waiter = caller.waiter();
        this.own = new Feed<>(caller, entries, span);
        this.wakes = wakes;
        this.line = new Feed<>(caller, LINES, Span.key(id));
    }

    /**
     * Returns when it is time for the next call, at {@code end} at the latest.
     *
     * @param known from the answer that has just arrived
     * @param agreed the time of that answer
     * @param place this client's number in the wait queue; 0 if it has none
     */
    void await(LineState known, Instant agreed, long place, long end) throws InterruptedException {
        long answered = waiter.now();
        if (!own.hasBegun()) {
            own.next(end);
        }
        if (!line.hasBegun()) {
            if (own.hasBegun()) {
                line.beginWith(own);
            }
            return; // The answer is older than the watches.
        }
        LineState state = known;
        while (own.take().filter(this::wakes).isEmpty()) {
            Optional<Changes<ObjectId, LineState>> told = line.take();
            if (told.isPresent()) {
                if (told.get().hasGap()) {
                    return;
                }
                quietUntil = waiter.now() + LEISURE;
                for (Change<ObjectId, LineState> change : told.get().changes()) {
                    state = change.value().orElse(LineState.EMPTY);
                }
            }
            long due = answered
                    + state.due()
                            .map(at -> Waiter.nanos(Duration.between(agreed, at)))
                            .orElse(Waiter.NEVER);
            long alarm = Math.min(end, due + FIRST_DELAY + DELAY_PER_PLACE * Math.min(state.ahead(place), MOST_PLACES));
            if (waiter.now() >= alarm) {
                return;
            }
            sleep(Math.min(quietUntil, due), alarm);
        }
    }

    private void sleep(long asksLineAt, long alarm) throws InterruptedException {
        if (line.isAsking() || waiter.now() >= asksLineAt) {
            waiter.await(CompletableFuture.anyOf(own.ask(), line.ask()), alarm);
        } else {
            waiter.await(own.ask(), Math.min(asksLineAt, alarm));
        }
    }

    private boolean wakes(Changes<K, V> told) {
        return told.hasGap() || told.changes().stream().anyMatch(wakes);
    }

    @Override
    public void close() {
        own.close();
        line.close();
    }
}
