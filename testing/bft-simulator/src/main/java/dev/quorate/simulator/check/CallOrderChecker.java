package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.RequestId;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Judgements;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Observation.Invoked.Order;
import dev.quorate.simulator.observation.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A session's calls execute in the order in which they were made, except that fast reads may overtake each other. This checker demands
 * that a later call gets a higher request number. {@link ExactlyOnceChecker} demands that requests execute in the order of their
 * numbers, and {@link ReplayChecker} judges the reads that were not ordered.
 */
public final class CallOrderChecker implements Checker {
    private record Caller(ClientId client, long session) {}

    private record Ticket(Caller caller, long ticket) {}

    /** A call's place among all calls. */
    private record Place(long number, boolean isWrite) {}

    private record Ordered(RequestId request, boolean isWrite) {}

    /** Looked up only, never iterated over. */
    private final Map<Ticket, Place> open = new HashMap<>();

    /** The completed calls of each session, by their places. Looked up only, never iterated over. */
    private final Map<Caller, NavigableMap<Long, Ordered>> completed = new HashMap<>();

    private long calls;

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (observation instanceof Observation.Invoked call && call.order() != Order.NONE) {
            open.put(
                    new Ticket(new Caller(call.client(), call.session()), call.ticket()),
                    new Place(calls++, call.order() == Order.WRITE));
        } else if (observation instanceof Observation.Completed done) {
            Caller caller = new Caller(done.client(), done.session());
            Place place = open.remove(new Ticket(caller, done.ticket()));
            if (place != null && done.request().isPresent()) {
                return add(caller, place.number(), new Ordered(done.request().get(), place.isWrite()));
            }
        }
        return Optional.empty();
    }

    private Optional<Violation> add(Caller caller, long place, Ordered call) {
        NavigableMap<Long, Ordered> others = completed.computeIfAbsent(caller, any -> new TreeMap<>());
        others.put(place, call);
        return upToWrite(call, others.headMap(place, false).reversed(), earlier -> compare(earlier, call.request()))
                .or(() -> upToWrite(call, others.tailMap(place, false), later -> compare(call.request(), later)));
    }

    /** Compares a call with its neighbours on one side. The nearest write has been compared with those beyond it. */
    private static Optional<Violation> upToWrite(
            Ordered call, Map<Long, Ordered> neighbours, Function<RequestId, Optional<Violation>> compare) {
        for (Ordered other : neighbours.values()) {
            Optional<Violation> wrong =
                    call.isWrite() || other.isWrite() ? compare.apply(other.request()) : Optional.empty();
            if (wrong.isPresent() || other.isWrite()) {
                return wrong;
            }
        }
        return Optional.empty();
    }

    /** A client whose session was evicted goes on with another one, whose numbers start over. */
    private static Optional<Violation> compare(RequestId earlier, RequestId later) {
        if (earlier.session() != later.session() || earlier.number() < later.number()) {
            return Optional.empty();
        }
        return Optional.of(Invariant.CALL_ORDER.violated("The call that became " + later
                + " was made after the one that became " + earlier + ", and overtook it in the client."));
    }

    @Override
    public void report(Judgements judgements) {
        if (!completed.isEmpty()) {
            judgements.judged(Invariant.CALL_ORDER);
        }
    }
}
