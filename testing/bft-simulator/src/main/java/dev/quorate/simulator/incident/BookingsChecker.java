package dev.quorate.simulator.incident;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.message.Result;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** By what clients are told, a booking with a key runs once, and keeps its first outcome. */
final class BookingsChecker implements Checker {
    private record Ticket(ClientId client, long session, long ticket) {}

    /** Each booking has a key of its own. */
    private record Key(ClientId client, String booking) {}

    /** Looked up only, never iterated over. */
    private final Map<Ticket, Optional<Key>> calls = new HashMap<>();

    /** Looked up only, never iterated over. */
    private final Map<Key, Result> outcomes = new HashMap<>();

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (observation instanceof Observation.Invoked call) {
            calls.put(
                    new Ticket(call.client(), call.session(), call.ticket()),
                    Optional.of(CallKey.callIn(call.operation()))
                            .filter(inner -> !inner.equals(call.operation()))
                            .map(inner -> new Key(call.client(), new String(inner.toArray(), UTF_8))));
        } else if (observation instanceof Observation.Completed done
                && (done.result().outcome() == Result.Outcome.OK
                        || done.result().outcome() == Result.Outcome.REFUSED)) {
            return calls.get(new Ticket(done.client(), done.session(), done.ticket()))
                    .flatMap(key -> judge(key, done.result()));
        }
        return Optional.empty();
    }

    private Optional<Violation> judge(Key key, Result told) {
        Result first = outcomes.computeIfAbsent(key, any -> told);
        if (!first.equals(told)) {
            return Optional.of(Invariant.EXACTLY_ONCE.violated(
                    key + " had the outcome '" + text(first) + "', and now has '" + text(told) + "'."));
        } else if (told.outcome() == Result.Outcome.OK && !text(told).startsWith(FlawedCode.FIRST_RUN)) {
            return Optional.of(Invariant.EXACTLY_ONCE.violated(key + " has run again: " + text(told) + "."));
        }
        return Optional.empty();
    }

    private static String text(Result result) {
        return new String(result.value().unsafeArray(), StandardCharsets.US_ASCII);
    }
}
