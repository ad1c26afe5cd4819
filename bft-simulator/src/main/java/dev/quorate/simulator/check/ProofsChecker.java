package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.Limits;
import dev.quorate.core.MapService;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateProof;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.service.ServiceOnMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Each proof that a correct client accepts is valid, answers its query, and shows what the service by itself has at that position.
 * That position covers the earlier calls of the session, and all that had completed when the client asked. A refusal is right only
 * if the map was empty, or the service forbids the proof. No correct replica sends a forbidden proof.
 */
public final class ProofsChecker implements Checker {
    private record Call(ClientId client, long session, long ticket) {
        private boolean precedes(Call other) {
            return client.equals(other.client) && session == other.session && ticket < other.ticket;
        }
    }

    /** @param notBefore the last position of an operation that had completed when the client asked */
    private record Question(Call call, ProofQuery query, SequenceNumber notBefore) {}

    private record Answer(Question question, ProvenEntries proven) {}

    private final Supplier<MapService> services;
    private final Limits limits;
    private final Migrations migrations = new Migrations();
    private final Predicate<Bytes> isFastRead;
    private final NavigableMap<SequenceNumber, Effect.Execute> batches = new TreeMap<>();

    /** Looked up only, never iterated over. */
    private final Map<RequestId, SequenceNumber> positions = new HashMap<>();

    /** Looked up only, never iterated over. */
    private final Map<Call, Question> open = new HashMap<>();

    /** The calls that are ordered from the start. Looked up only, never iterated over. */
    private final Set<Call> ordered = new HashSet<>();

    /** The positions of those that have completed. */
    private final Map<Call, SequenceNumber> completed = new LinkedHashMap<>();

    /** The fetches that the service forbids. Looked up only, never iterated over. */
    private final Set<RequestId> forbidden = new HashSet<>();

    private final List<Answer> answers = new ArrayList<>();
    private final List<Question> refused = new ArrayList<>();
    private SequenceNumber lastCompleted = SequenceNumber.ZERO;

    /**
     * @param services makes a service in its initial state
     * @param isFastRead which operations a later proof of the session need not cover
     */
    public ProofsChecker(Supplier<MapService> services, Limits limits, Predicate<Bytes> isFastRead) {
        this.services = services;
        this.limits = limits;
        this.isFastRead = isFastRead;
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        migrations.observe(observation);
        if (observation instanceof Observation.Executed batch) {
            batches.putIfAbsent(batch.sequenceNumber(), batch.work());
            batch.requests().forEach(request -> positions.put(request, batch.sequenceNumber()));
        } else if (observation instanceof Observation.Invoked call && !isFastRead.test(call.operation())) {
            ordered.add(new Call(call.client(), call.session(), call.ticket()));
        } else if (observation instanceof Observation.Completed done) {
            done.request()
                    .map(positions::get)
                    .ifPresent(at -> completed(new Call(done.client(), done.session(), done.ticket()), at));
        } else if (observation instanceof Observation.ClientHandled step) {
            return handled(step);
        } else if (observation instanceof Observation.Handled step
                && step.event() instanceof Event.Received received
                && received.message().message() instanceof FetchProof fetch
                && !fetch.id().isQuestion()
                && !ServiceOnMap.allowsProof(fetch.client(), fetch.query())) {
            forbidden.add(fetch.id());
        } else if (observation instanceof Observation.Applied step
                && step.effect() instanceof Effect.SendToClient send
                && send.reply().message() instanceof ProofReply reply
                && reply.result().outcome() == Result.Outcome.OK
                && forbidden.contains(reply.fetch())) {
            return Optional.of(Invariant.TRUE_PROOFS.violated(
                    step.replica() + " sends " + send.to() + " a proof that the service forbids."));
        }
        return Optional.empty();
    }

    private void completed(Call call, SequenceNumber at) {
        lastCompleted = at.isAfter(lastCompleted) ? at : lastCompleted;
        if (ordered.remove(call)) {
            completed.put(call, at);
        }
    }

    private Optional<Violation> handled(Observation.ClientHandled step) {
        if (step.event() instanceof ClientEvent.Prove prove) {
            Call call = new Call(step.client(), step.session(), prove.ticket());
            open.put(call, new Question(call, prove.query(), lastCompleted));
        }
        for (ClientEffect effect : step.effects()) {
            if (effect instanceof ClientEffect.Complete done) {
                Optional<Violation> found = Optional.ofNullable(
                                open.remove(new Call(step.client(), step.session(), done.ticket())))
                        .flatMap(question -> answered(question, done.result(), step.config()));
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Violation> answered(Question question, Result result, ClusterConfig config) {
        try {
            if (result.outcome() == Result.Outcome.OK) {
                answers.add(
                        new Answer(question, StateProof.decode(result.value()).check(config)));
            } else if (result.outcome() == Result.Outcome.REFUSED
                    && ServiceOnMap.allowsProof(question.call().client(), question.query())) {
                refused.add(question);
            }
            return Optional.empty();
        } catch (InvalidProofException e) {
            return Optional.of(violation(question, "an invalid proof: " + e.getMessage()));
        }
    }

    /** Replays all batches, and judges each answer by the state at its position. */
    @Override
    public Optional<Violation> finish() {
        MapService service = services.get();
        ServiceRunner runner = migrations.runner(service, limits);
        SequenceNumber lastEmpty = SequenceNumber.ZERO;
        NavigableMap<SequenceNumber, List<Answer>> due = new TreeMap<>();
        answers.forEach(answer -> due.computeIfAbsent(answer.proven().position(), at -> new ArrayList<>())
                .add(answer));
        NavigableSet<SequenceNumber> stops = new TreeSet<>(batches.keySet());
        stops.addAll(due.keySet());
        for (SequenceNumber at : stops) {
            runner.execute(
                    migrations.execute(batches.getOrDefault(at, new Effect.Execute(at, List.of()))), first -> {});
            lastEmpty = service.state().size() == 0 ? at : lastEmpty;
            for (Answer answer : due.getOrDefault(at, List.of())) {
                Optional<String> flaw = flawOf(answer, service.state());
                if (flaw.isPresent()) {
                    return Optional.of(violation(answer.question(), "a proof at " + at + " that " + flaw.get()));
                }
            }
        }
        SequenceNumber emptyUpTo = lastEmpty;
        return refused.stream()
                .filter(question -> question.notBefore().isAfter(emptyUpTo))
                .findFirst()
                .map(question -> violation(
                        question, "a refusal, though the map was never empty from " + question.notBefore() + " on"));
    }

    private Optional<String> flawOf(Answer answer, StateMap state) {
        Question question = answer.question();
        ProvenEntries proven = answer.proven();
        List<StateMap.Entry> truth = new ArrayList<>();
        state.range(question.query().from(), proven.completeUpTo()).forEach(truth::add);
        SequenceNumber needed = completed.entrySet().stream()
                .filter(call -> call.getKey().precedes(question.call()))
                .map(Map.Entry::getValue)
                .reduce(question.notBefore(), (one, other) -> one.isAfter(other) ? one : other);
        if (!proven.query().equals(question.query())) {
            return Optional.of("answers " + proven.query());
        } else if (needed.isAfter(proven.position())) {
            return Optional.of("is older than an earlier operation at " + needed);
        }
        return truth.equals(proven.entries())
                ? Optional.empty()
                : Optional.of("shows " + Words.some(proven.entries()) + ", where the service has " + Words.some(truth));
    }

    private static Violation violation(Question question, String what) {
        return Invariant.TRUE_PROOFS.violated(
                question.call().client() + " asked for " + question.query() + ", and accepted " + what + ".");
    }

    @Override
    public void report(Judgements judgements) {
        if (!answers.isEmpty()) {
            judgements.judged(Invariant.TRUE_PROOFS);
        }
    }
}
