package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.simulator.observation.Observation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Makes a {@link History} from observations. A session may have several invocations in flight. */
final class HistoryRecorder {
    private record Ticket(ClientId client, long session, long ticket) {}

    private final List<History.Call> calls = new ArrayList<>();
    private final Map<Ticket, Integer> open = new HashMap<>();
    private final Map<RequestId, Integer> answered = new HashMap<>();
    private final SortedMap<SequenceNumber, Observation.Executed> batches = new TreeMap<>();
    private int events;

    /** Notes an observation; says what is wrong if a client ends an invocation that is not in flight. */
    Optional<String> observe(Observation observation) {
        if (observation instanceof Observation.Invoked i) {
            Integer other = open.put(new Ticket(i.client(), i.session(), i.ticket()), calls.size());
            calls.add(History.Call.pending(new Invocation(i.client(), i.operation()), events++, i.atNanos()));
            return other == null ? Optional.empty() : Optional.of("has two invocations in flight with one ticket");
        } else if (observation instanceof Observation.Completed c) {
            Ticket ticket = new Ticket(c.client(), c.session(), c.ticket());
            c.request()
                    .filter(request -> isKnown(c.result()))
                    .ifPresent(request -> answered.put(request, open.get(ticket)));
            return end(ticket, c.atNanos(), Optional.of(c.result()));
        } else if (observation instanceof Observation.GaveUp g) {
            return end(new Ticket(g.client(), g.session(), g.ticket()), g.atNanos(), Optional.empty());
        } else if (observation instanceof Observation.Executed e) {
            batches.put(e.sequenceNumber(), e);
        }
        return Optional.empty();
    }

    private Optional<String> end(Ticket ticket, long nanos, Optional<Result> result) {
        int event = events++;
        Integer index = open.remove(ticket);
        if (index == null) {
            return Optional.of("ended an invocation that is not in flight: it ended before, or never began");
        }
        result.filter(HistoryRecorder::isKnown)
                .ifPresent(known -> calls.set(index, calls.get(index).returned(event, nanos, known)));
        return Optional.empty();
    }

    /** These say that nobody knows any more whether it executed. */
    static boolean isKnown(Result result) {
        return result.outcome() != Result.Outcome.SESSION_EVICTED && result.outcome() != Result.Outcome.NUMBER_TOO_OLD;
    }

    History history() {
        return new History(calls, events);
    }

    /**
     * The calls that replicas have executed, in their order. A call without a result names no request, so the first such
     * call with the same client and operation stands for it.
     */
    List<History.Call> executedCalls() {
        Map<Invocation, Deque<History.Call>> unanswered = calls.stream()
                .filter(call -> !call.isKnown())
                .collect(Collectors.groupingBy(History.Call::invocation, Collectors.toCollection(ArrayDeque::new)));
        Set<History.Call> executed = new LinkedHashSet<>();
        for (Observation.Executed batch : batches.values()) {
            for (int i = 0; i < batch.given().size(); i++) {
                Operation operation = batch.given().get(i);
                Optional.ofNullable(answered.get(batch.requests().get(i)))
                        .map(calls::get)
                        .or(() -> Optional.ofNullable(
                                        unanswered.get(new Invocation(operation.client(), operation.asSent())))
                                .map(Deque::poll))
                        .ifPresent(executed::add);
            }
        }
        return List.copyOf(executed);
    }
}
