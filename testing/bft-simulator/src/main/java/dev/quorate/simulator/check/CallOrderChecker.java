package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.RequestId;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Judgements;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A session's calls execute in the order in which they were made. This checker demands that a later call gets a higher request
 * number. {@link ExactlyOnceChecker} demands that requests execute in the order of their numbers.
 */
public final class CallOrderChecker implements Checker {
    private record Caller(ClientId client, long session) {}

    private record Ticket(Caller caller, long ticket) {}

    private final Predicate<Bytes> isFastRead;
    /** The place of each open call among all calls. Looked up only, never iterated over. */
    private final Map<Ticket, Long> open = new HashMap<>();
    /** The completed calls of each session, by their places. Looked up only, never iterated over. */
    private final Map<Caller, NavigableMap<Long, RequestId>> completed = new HashMap<>();

    private long calls;

    /** @param isFastRead which operations are exempt: a fast read is ordered only after it has failed */
    public CallOrderChecker(Predicate<Bytes> isFastRead) {
        this.isFastRead = isFastRead;
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (observation instanceof Observation.Invoked call && !isFastRead.test(call.operation())) {
            open.put(new Ticket(new Caller(call.client(), call.session()), call.ticket()), calls++);
        } else if (observation instanceof Observation.Completed done) {
            Caller caller = new Caller(done.client(), done.session());
            Long place = open.remove(new Ticket(caller, done.ticket()));
            if (place != null && done.request().isPresent()) {
                return add(caller, place, done.request().get());
            }
        }
        return Optional.empty();
    }

    private Optional<Violation> add(Caller caller, long place, RequestId request) {
        NavigableMap<Long, RequestId> others = completed.computeIfAbsent(caller, any -> new TreeMap<>());
        others.put(place, request);
        return Optional.ofNullable(others.lowerEntry(place))
                .flatMap(earlier -> compare(earlier.getValue(), request))
                .or(() -> Optional.ofNullable(others.higherEntry(place))
                        .flatMap(later -> compare(request, later.getValue())));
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
