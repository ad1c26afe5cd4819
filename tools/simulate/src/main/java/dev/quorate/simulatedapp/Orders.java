package dev.quorate.simulatedapp;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.Span;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Situation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** Books orders with keys, and checks {@code keys-run-once}. Any process of a client may repeat any of its orders. */
final class Orders {
    private static final String BOOKED = "booked as ";

    private final Map<ClientId, List<Long>> placed = new TreeMap<>();
    private final Map<Long, String> outcomes = new TreeMap<>();
    private long lastOrder;
    private final Audit audit;

    Orders(Duration keptFor) {
        audit = new Audit(() -> lastOrder, keptFor);
    }

    Audit audit() {
        return audit;
    }

    /** Places a new order, or repeats a recent one. */
    void book(AppProcess process) throws Exception {
        List<Long> own = placed.computeIfAbsent(process.key(), any -> new ArrayList<>());
        boolean isNew = own.isEmpty() || process.random.chance(0.5);
        if (isNew) {
            own.add(++lastOrder);
        }
        long order = isNew ? lastOrder : process.random.pick(own.subList(Math.max(0, own.size() - 3), own.size()));
        if (!isNew && !outcomes.containsKey(order)) {
            process.world.situations().reached(Situation.UNSETTLED_KEY_REPEATED);
        }
        Optional<String> outcome = process.attempt(() -> outcomeOf(process, order));
        if (outcome.isPresent()) {
            check(process, order, outcome.get());
        }
    }

    private static String outcomeOf(AppProcess process, long order) throws Exception {
        return repeatedByClient(process, false, () -> {
            try {
                return BOOKED
                        + ObjectClient.of(Ledger.class, new CallKey("order " + order).on(process.client))
                                .book(order);
            } catch (Ledger.DeniedException e) {
                return e.getMessage();
            }
        });
    }

    private void check(AppProcess process, long order, String outcome) throws Exception {
        process.world.judged(Invariant.KEYS_RUN_ONCE);
        String first = outcomes.computeIfAbsent(order, any -> outcome);
        if (!first.equals(outcome)) {
            process.violated(
                    Invariant.KEYS_RUN_ONCE,
                    "is told that order " + order + " was " + outcome + ", but at first it was " + first);
        }

        process.attempt(() -> repeatedByClient(process, true, () -> bookings(process, order)))
                .filter(bookings -> bookings != (first.startsWith(BOOKED) ? 1 : 0))
                .ifPresent(bookings -> process.violated(
                        Invariant.KEYS_RUN_ONCE,
                        "finds " + bookings + " bookings of order " + order + ", which was " + first));
        if (order % 2 == 0) {
            audit.check(process, order, first.startsWith(BOOKED));
        }
    }

    /** Asks the ledger's method, or reads the entry. */
    private static int bookings(AppProcess process, long order) {
        if (order % 3 != 0 || process.client.cluster().limits().get(Limit.MAX_PAGE_ENTRIES) == 0) {
            return ObjectClient.of(Ledger.class, process.client).bookings(order);
        }
        return AppProcess.resultOf(Ledger.BOOKINGS.read(process.client, Span.key(order), Bytes.EMPTY, 1))
                .entries()
                .stream()
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    /** A read is not repeated if a write has followed it. */
    private static <T> T repeatedByClient(AppProcess process, boolean isRead, Callable<T> call) throws Exception {
        process.world.judged(Invariant.CALLS_END);
        long writes = process.client.writes();
        try {
            return call.call();
        } catch (InvocationException e) {
            if (e.reason() == InvocationException.Reason.SESSION_EVICTED
                    && !(isRead && process.client.writes() > writes)) {
                process.violated(Invariant.CALLS_END, "loses a read or a call with a key to an eviction");
            }
            throw e;
        }
    }
}
