package dev.quorate.simulator.node;

import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Remembers what a service was given until it has executed all of it. Large results come in several portions. */
final class ExecutionLog {
    /** One batch, as far as it is executed. */
    record Execution(
            List<Operation> given,
            List<RequestId> requests,
            List<Result> results,
            Optional<Effect.Execute.TimerTurn> timers) {}

    /** Looked up only, never iterated over. */
    private final Map<SequenceNumber, Execution> underWay = new HashMap<>();

    void given(Effect.Execute execute) {
        underWay.put(
                execute.sequenceNumber(),
                new Execution(execute.operations(), new ArrayList<>(), new ArrayList<>(), execute.timers()));
    }

    /** Adds a portion of results and the requests that it completes. Returns the whole batch after its last portion. */
    Optional<Execution> add(Event.Executed portion, List<RequestId> requests) {
        Execution batch = underWay.get(portion.sequenceNumber());
        if (batch == null) {
            throw new IllegalStateException("nothing was given to the service at " + portion.sequenceNumber());
        }
        batch.requests().addAll(requests);
        batch.results().addAll(portion.results());
        return batch.results().size() < batch.given().size()
                ? Optional.empty()
                : Optional.of(underWay.remove(portion.sequenceNumber()));
    }
}
