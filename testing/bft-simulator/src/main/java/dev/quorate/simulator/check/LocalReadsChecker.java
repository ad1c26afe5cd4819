package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Judgements;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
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
import java.util.function.Supplier;

/**
 * A local read reaches only the chosen replica, and only that one's answer counts. If the replica is correct, the answer is what the
 * service by itself gives at its position. That position covers the session's completed calls and local reads, and every call that this
 * replica's answers had covered when it admitted the read, even before a crash. Reads that overlap may end in any order.
 */
public final class LocalReadsChecker implements Checker {
    private record Session(ClientId client, long id) {}

    private record Call(Session session, long ticket) {}

    private record Question(ClientEvent.ReadLocally wish, SequenceNumber notBefore) {}

    private record Admission(ReplicaId replica, RequestId read) {}

    private record Answer(RequestId read, Bytes operation, Result result) {}

    private final Supplier<? extends ReplicatedService> services;
    private final Limits limits;
    private final Migrations migrations = new Migrations();
    private final NavigableMap<SequenceNumber, Effect.Execute> batches = new TreeMap<>();
    private final NavigableSet<SequenceNumber> withCalls = new TreeSet<>(Set.of(SequenceNumber.ZERO));
    private final Map<Call, Question> open = new LinkedHashMap<>();
    private final NavigableMap<SequenceNumber, List<Answer>> answers = new TreeMap<>();
    private final Map<ReplicaId, SequenceNumber> served = new TreeMap<>();

    // Looked up only, never iterated over.
    private final Map<RequestId, SequenceNumber> positions = new HashMap<>();
    private final Map<Session, SequenceNumber> seen = new HashMap<>();
    private final Map<Admission, SequenceNumber> servedBefore = new HashMap<>();
    private final Set<ReadReply> ofCorrectReplicas = new HashSet<>();

    /** @param services makes a service in its initial state */
    public LocalReadsChecker(Supplier<? extends ReplicatedService> services, Limits limits) {
        this.services = services;
        this.limits = limits;
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        migrations.observe(observation);
        if (observation instanceof Observation.Executed batch) {
            batches.putIfAbsent(batch.sequenceNumber(), batch.work());
            for (RequestId request : batch.requests()) {
                positions.put(request, batch.sequenceNumber());
                withCalls.add(batch.sequenceNumber());
            }
        } else if (observation instanceof Observation.Completed done) {
            done.request().map(positions::get).ifPresent(at -> see(new Session(done.client(), done.session()), at));
        } else if (observation instanceof Observation.ClientHandled step) {
            return handled(step);
        } else if (observation instanceof Observation.Applied step && step.effect() instanceof Effect.Read read) {
            servedBefore.put(new Admission(step.replica(), read.read()), servedBy(step.replica()));
        } else if (observation instanceof Observation.Applied step
                && step.effect() instanceof Effect.SendToClient send
                && send.reply().message() instanceof ReadReply reply
                && Read.isLocal(reply.read())
                && reply.obstacle().isEmpty()) {
            ofCorrectReplicas.add(reply);
            SequenceNumber earlier =
                    servedBefore.getOrDefault(new Admission(step.replica(), reply.read()), servedBy(step.replica()));
            served.merge(step.replica(), withCalls.floor(reply.stamp()), LocalReadsChecker::later);
            if (earlier.isAfter(reply.stamp())) {
                return violation(step.replica() + " answers at " + reply.stamp() + ", but has served " + earlier);
            }
        }
        return Optional.empty();
    }

    private void see(Session session, SequenceNumber at) {
        seen.merge(session, at, LocalReadsChecker::later);
    }

    private static SequenceNumber later(SequenceNumber one, SequenceNumber other) {
        return one.isAfter(other) ? one : other;
    }

    private SequenceNumber servedBy(ReplicaId replica) {
        return served.getOrDefault(replica, SequenceNumber.ZERO);
    }

    private Optional<Violation> handled(Observation.ClientHandled step) {
        Session session = new Session(step.client(), step.session());
        if (step.event() instanceof ClientEvent.ReadLocally wish) {
            open.put(
                    new Call(session, wish.ticket()),
                    new Question(wish, seen.getOrDefault(session, SequenceNumber.ZERO)));
        }
        for (ClientEffect effect : step.effects()) {
            if ((effect instanceof ClientEffect.SendToAll all
                            && isLocal(all.message().message()))
                    || (effect instanceof ClientEffect.Send send
                            && isLocal(send.message().message())
                            && !isChosen(send, session, step.config()))) {
                return violation(step.client() + " shows a local read to a replica that it has not chosen");
            } else if (effect instanceof ClientEffect.Fail fail) {
                open.remove(new Call(session, fail.ticket()));
            } else if (effect instanceof ClientEffect.Complete done
                    && open.containsKey(new Call(session, done.ticket()))) {
                return answered(step, open.remove(new Call(session, done.ticket())), done.result());
            }
        }
        return Optional.empty();
    }

    private static boolean isLocal(Message message) {
        return message instanceof Read read && Read.isLocal(read.id());
    }

    private boolean isChosen(ClientEffect.Send send, Session session, ClusterConfig config) {
        Bytes operation = ((Read) send.message().message()).operation();
        return open.entrySet().stream()
                .filter(call -> call.getKey().session().equals(session))
                .map(call -> call.getValue().wish())
                .anyMatch(wish -> wish.operation().equals(operation)
                        && wish.replica().number() == config.replica(send.to()).number());
    }

    private Optional<Violation> answered(Observation.ClientHandled step, Question question, Result result) {
        if (!(step.event() instanceof ClientEvent.ReadReplyReceived received)
                || step.config().replica(received.reply().message().replica()).number()
                        != question.wish().replica().number()) {
            return violation(step.client() + " accepts a local answer from a replica that it has not chosen");
        }
        ReadReply reply = received.reply().message();
        if (!ofCorrectReplicas.contains(reply)) {
            return Optional.empty();
        } else if (question.notBefore().isAfter(reply.stamp())) {
            return violation(step.client() + " accepts a local answer at " + reply.stamp() + ", but has seen "
                    + question.notBefore());
        }
        see(new Session(step.client(), step.session()), reply.stamp());
        answers.computeIfAbsent(reply.stamp(), first -> new ArrayList<>())
                .add(new Answer(reply.read(), question.wish().operation(), result));
        return Optional.empty();
    }

    /** Replays all batches, and judges each answer by the state at its position. */
    @Override
    public Optional<Violation> finish() {
        ServiceRunner runner = migrations.runner(services.get(), limits);
        NavigableSet<SequenceNumber> stops = new TreeSet<>(batches.keySet());
        stops.addAll(answers.keySet());
        for (SequenceNumber at : stops) {
            if (at.isAfter(SequenceNumber.ZERO)) {
                runner.execute(
                        migrations.execute(batches.getOrDefault(at, new Effect.Execute(at, List.of()))), first -> {});
            }
            for (Answer answer : answers.getOrDefault(at, List.of())) {
                Event.ReadDone truth = runner.read(new Effect.Read(answer.read(), answer.operation()));
                if (!truth.result().equals(answer.result())) {
                    return violation(answer.read() + " is answered with " + answer.result() + " at " + at
                            + ", where the service has " + truth.result());
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<Violation> violation(String what) {
        return Optional.of(Invariant.TRUE_LOCAL_READS.violated(what + "."));
    }

    @Override
    public void report(Judgements judgements) {
        if (!answers.isEmpty()) {
            judgements.judged(Invariant.TRUE_LOCAL_READS);
        }
    }
}
