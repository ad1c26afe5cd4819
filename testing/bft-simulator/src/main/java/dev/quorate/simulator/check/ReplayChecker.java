package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Judgements;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Observation.Invoked.Order;
import dev.quorate.simulator.observation.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The order in which the correct replicas executed the operations explains what the correct clients
 * were told, and keeps real time and each session's order. See {@link Replay}.
 */
public final class ReplayChecker implements Checker {
    private record Ticket(ClientId client, long session, long ticket) {}

    private final Supplier<? extends ReplicatedService> services;
    private final Limits limits;
    private final Migrations migrations = new Migrations();
    private final ServiceWords words;
    /** What each replica did at each position. */
    private final SortedMap<SequenceNumber, List<Observation.Executed>> batches = new TreeMap<>();
    /** Looked up only, never iterated over. */
    private final Map<Ticket, Observation.Invoked> open = new HashMap<>();
    /** Looked up only, never iterated over. */
    private final Map<Ticket, Long> openSince = new HashMap<>();
    /** Looked up only, never iterated over. */
    private final Map<RequestId, Answer> ordered = new HashMap<>();

    private final List<Answer> reads = new ArrayList<>();
    private long events;
    private boolean hasServiceFailed;

    /**
     * What a correct client was told. Events count in the order in which they were observed.
     *
     * @param askedAt the event at which it asked
     * @param toldAt the event at which it had the result
     * @param askedNanos virtual time of the first
     * @param toldNanos virtual time of the second
     */
    record Answer(
            ClientId client,
            long session,
            Order order,
            Bytes operation,
            long askedAt,
            long toldAt,
            long askedNanos,
            long toldNanos,
            Result result) {}

    /** @param services makes a service in its initial state */
    public ReplayChecker(Supplier<? extends ReplicatedService> services, Limits limits, ServiceWords words) {
        this.services = services;
        this.limits = limits;
        this.words = words;
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        migrations.observe(observation);
        events++;
        if (observation instanceof Observation.Executed executed) {
            batches.computeIfAbsent(executed.sequenceNumber(), at -> new ArrayList<>())
                    .add(executed);
        } else if (observation instanceof Observation.Invoked invoked) {
            Ticket ticket = new Ticket(invoked.client(), invoked.session(), invoked.ticket());
            open.put(ticket, invoked);
            openSince.put(ticket, events);
        } else if (observation instanceof Observation.Completed completed) {
            complete(completed);
        }
        return Optional.empty();
    }

    private void complete(Observation.Completed completed) {
        Ticket ticket = new Ticket(completed.client(), completed.session(), completed.ticket());
        Observation.Invoked invoked = open.remove(ticket);
        if (invoked == null || !HistoryRecorder.isKnown(completed.result())) {
            return;
        }
        Answer answer = new Answer(
                invoked.client(),
                invoked.session(),
                invoked.order(),
                invoked.operation(),
                openSince.remove(ticket),
                events,
                invoked.atNanos(),
                completed.atNanos(),
                completed.result());
        completed.request().ifPresentOrElse(request -> ordered.put(request, answer), () -> reads.add(answer));
    }

    /** May be called before the end, too: says what is wrong so far. */
    @Override
    public Optional<Violation> finish() {
        try {
            // A second replay tells which of the two invariants is broken.
            return replay(true)
                    .map(unordered -> replay(false)
                            .map(Invariant.LINEARIZABILITY::violated)
                            .orElseGet(() -> Invariant.CALL_ORDER.violated(
                                    "A read misses an earlier write of its session, or sees a later one. "
                                            + unordered)));
        } catch (AssertionError e) {
            hasServiceFailed = true;
            return Optional.of(
                    Invariant.LINEARIZABILITY.violated("The service fails its own check: " + e.getMessage()));
        }
    }

    private Optional<String> replay(boolean keepsSessionOrder) {
        return new Replay(services.get(), limits, migrations, words, List.copyOf(batches.values()), ordered, reads)
                .run(keepsSessionOrder);
    }

    @Override
    public boolean blamesService() {
        return hasServiceFailed;
    }

    @Override
    public void report(Judgements judgements) {
        if (!ordered.isEmpty()) {
            judgements.judged(Invariant.LINEARIZABILITY);
        }
    }
}
