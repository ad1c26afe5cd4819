package dev.quorate.simulator.incident;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Result;
import dev.quorate.simulator.check.Checker;
import dev.quorate.simulator.check.Invariant;
import dev.quorate.simulator.check.Observation;
import dev.quorate.simulator.check.Violation;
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
            Operation sent = Operation.of(call.client(), SequenceNumber.ZERO, call.operation(), CallRules.newest());
            calls.put(
                    new Ticket(call.client(), call.session(), call.ticket()),
                    Optional.of(KeyedCalls.withoutKey(sent))
                            .filter(inner -> !inner.bytes().equals(sent.bytes()))
                            .map(inner -> new Key(call.client(), inner.asString())));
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
