package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.simulator.check.ReplayChecker.Answer;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Observation.Invoked.Order;
import dev.quorate.simulator.observation.Words;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Has a service by itself, without faults, execute what the replicas executed, in their order and with the time, the random numbers and
 * the predictions that they agreed on. Then
 *
 * <ol>
 *   <li>it answers each operation as every correct replica did, and as the client was told;
 *   <li>nothing was executed before what had been answered when its client asked;
 *   <li>each read without ordering was right after some batch: not before one that had been answered when its client asked, and not after
 *       one that was asked for when it had its result. Reads that follow one another do not go back;
 *   <li>that batch is not before an earlier write of the read's session, and is before its later ones.
 * </ol>
 */
final class Replay {
    /** How many operations an explanation shows. */
    private static final int SHOWN = 8;

    private final ServiceRunner service;
    private final Optional<TimerSource> timers;
    private final Migrations migrations;
    private final ServiceWords words;
    /** In their order; of each what every correct replica did. */
    private final List<List<Observation.Executed>> batches;

    private final Map<RequestId, Answer> ordered;
    /** Those for which no state was found yet, in the order in which they were asked. */
    private final List<Answer> reads;

    /** What was executed last; put into words only when something is wrong. */
    private final Deque<Done> last = new ArrayDeque<>();

    /** When each session was asked for the writes that are still to be replayed. Looked up only. */
    private final Map<Session, NavigableSet<Long>> writesAhead = new HashMap<>();

    private record Session(ClientId client, long id) {
        Session(Answer call) {
            this(call.client(), call.session());
        }
    }

    private record Done(Operation operation, Result result) {}

    Replay(
            ReplicatedService service,
            Limits limits,
            Migrations migrations,
            ServiceWords words,
            List<List<Observation.Executed>> batches,
            Map<RequestId, Answer> ordered,
            List<Answer> reads) {
        this.service = migrations.runner(service, limits);
        this.timers = service.timerSource();
        this.migrations = migrations;
        this.words = words;
        this.batches = batches;
        this.ordered = ordered;
        this.reads = new ArrayList<>(reads);
        this.reads.sort(Comparator.comparingLong(Answer::askedAt));
    }

    /** What is wrong, if anything is. */
    Optional<String> run(boolean keepsSessionOrder) {
        if (keepsSessionOrder) {
            batches.stream()
                    .flatMap(everywhere -> writesIn(everywhere.get(0)))
                    .forEach(write -> writesAhead
                            .computeIfAbsent(new Session(write), any -> new TreeSet<>())
                            .add(write.askedAt()));
        }
        long[] answeredLater = answeredLater();
        for (int i = 0; i < batches.size(); i++) {
            List<Observation.Executed> everywhere = batches.get(i);
            Observation.Executed batch = everywhere.get(0);
            long later = answeredLater[i + 1];
            findReads(answeredLater[i]);
            Optional<String> wrong = lateRead(batch)
                    .or(() -> passWrites(batch))
                    .or(() -> overtaken(batch, later))
                    .or(() -> replay(batch, everywhere));
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        findReads(Long.MAX_VALUE);
        return reads.stream().findFirst().map(this::lost);
    }

    /** For each batch the first event at which something of it, or of a later one, had been answered; and one more for none. */
    private long[] answeredLater() {
        long[] answered = new long[batches.size() + 1];
        answered[batches.size()] = Long.MAX_VALUE;
        for (int i = batches.size() - 1; i >= 0; i--) {
            answered[i] = answered[i + 1];
            for (RequestId request : batches.get(i).get(0).requests()) {
                Answer answer = ordered.get(request);
                answered[i] = Math.min(answered[i], answer == null ? Long.MAX_VALUE : answer.toldAt());
            }
        }
        return answered;
    }

    /** Crosses out the reads that the present state answers; {@code nextAnswer} is when anything that is not in it was answered. */
    private void findReads(long nextAnswer) {
        long notBefore = Long.MAX_VALUE;
        for (Iterator<Answer> left = reads.iterator(); left.hasNext(); ) {
            Answer read = left.next();
            if (read.askedAt() > nextAnswer) {
                return;
            }
            if (read.askedAt() < notBefore
                    && !followsWriteAhead(read)
                    && read(read).equals(read.result())) {
                left.remove();
            } else {
                notBefore = Math.min(notBefore, read.toldAt());
            }
        }
    }

    private Stream<Answer> writesIn(Observation.Executed batch) {
        return batch.requests().stream().map(ordered::get).filter(call -> call != null && call.order() == Order.WRITE);
    }

    private NavigableSet<Long> writesAheadOf(Answer call) {
        return writesAhead.getOrDefault(new Session(call), new TreeSet<>());
    }

    private boolean followsWriteAhead(Answer read) {
        return read.order() == Order.READ && writesAheadOf(read).lower(read.askedAt()) != null;
    }

    /** Crosses out a batch's writes. The earlier reads of their sessions must have been found by now. */
    private Optional<String> passWrites(Observation.Executed batch) {
        return writesIn(batch)
                .filter(write -> writesAheadOf(write).remove(write.askedAt()))
                .flatMap(write -> reads.stream()
                        .takeWhile(read -> read.askedAt() < write.askedAt())
                        .filter(read -> read.order() == Order.READ && new Session(read).equals(new Session(write))))
                .findFirst()
                .map(this::lost);
    }

    private Result read(Answer read) {
        RequestId id = new RequestId(read.client(), 1, 1);
        return service.read(new Effect.Read(id, read.operation())).result();
    }

    private Optional<String> lateRead(Observation.Executed batch) {
        long asked = batch.requests().stream()
                .map(ordered::get)
                .filter(Objects::nonNull)
                .mapToLong(Answer::askedAt)
                .max()
                .orElse(0);
        return reads.stream().filter(read -> read.toldAt() < asked).findFirst().map(this::lost);
    }

    private String lost(Answer read) {
        return told(read) + ". It was a fast read, and no state that it could have seen gives that answer" + history();
    }

    private Optional<String> replay(Observation.Executed batch, List<Observation.Executed> everywhere) {
        List<Result> results = new ArrayList<>();
        Effect.Execute execute = migrations.execute(batch.work());
        Event.Executed rest = service.execute(execute, first -> results.addAll(first.results()));
        results.addAll(rest.results());
        long deadline = timers.flatMap(TimerSource::earliest)
                .map(timer -> timer.deadline().toEpochMilli())
                .orElse(Event.NO_DEADLINE);
        if (deadline != rest.deadlineMillis()) {
            return Optional.of(
                    "After " + batch.sequenceNumber() + ", the replicas are not told the service's earliest deadline.");
        }
        for (int i = 0; i < results.size(); i++) {
            Operation operation = batch.given().get(i);
            Result result = Statement.plain(results.get(i));
            Answer answer = ordered.get(batch.requests().get(i));
            Optional<String> wrong = compare(i, result, operation, everywhere).or(() -> compare(result, answer));
            if (wrong.isPresent()) {
                return wrong.map(text -> text + ". The service by itself, after the same operations, answers "
                        + words.end(operation.bytes(), result) + history());
            }
            remember(operation, result);
        }
        return Optional.empty();
    }

    /** What the service of a replica answered, if it was something else. */
    private Optional<String> compare(
            int place, Result result, Operation operation, List<Observation.Executed> everywhere) {
        return everywhere.stream()
                .filter(each -> each.results().size() > place
                        && !each.results().get(place).equals(result))
                .findFirst()
                .map(each -> "The service of " + each.replica() + " answered to "
                        + words.operation(operation.bytes()) + " at " + each.sequenceNumber() + ": "
                        + words.end(operation.bytes(), each.results().get(place)));
    }

    /** What a client was told, if it was something else. */
    private Optional<String> compare(Result result, Answer answer) {
        return Optional.ofNullable(answer)
                .filter(known -> !known.result().equals(result))
                .map(this::told);
    }

    private Optional<String> overtaken(Observation.Executed batch, long answeredLater) {
        long answered = answeredLater;
        for (int i = batch.requests().size() - 1; i >= 0; i--) {
            Answer answer = ordered.get(batch.requests().get(i));
            if (answer != null && answer.askedAt() > answered) {
                return Optional.of(told(answer)
                        + ". It was executed before an operation that had completed before it was submitted"
                        + history());
            }
            answered = Math.min(answered, answer == null ? Long.MAX_VALUE : answer.toldAt());
        }
        return Optional.empty();
    }

    private String told(Answer answer) {
        return answer.client() + " asked at " + Words.at(answer.askedNanos()) + " for "
                + words.operation(answer.operation()) + " and was told at " + Words.at(answer.toldNanos()) + ": "
                + words.end(answer.operation(), answer.result());
    }

    private void remember(Operation operation, Result result) {
        if (last.size() == SHOWN) {
            last.remove();
        }
        last.add(new Done(operation, result));
    }

    private String inWords(Done done) {
        Operation operation = done.operation;
        return "  " + operation.sequenceNumber() + ": " + words.operation(operation.bytes()) + " of "
                + operation.client() + ": " + words.end(operation.bytes(), done.result);
    }

    private String history() {
        String nl = System.lineSeparator();
        return last.isEmpty()
                ? "."
                : ". The last operations before it:" + nl
                        + last.stream().map(this::inWords).collect(Collectors.joining(nl));
    }
}
