package dev.quorate.simulator.determinism;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.map.FailedAssertionException;
import dev.quorate.core.service.LogText;
import dev.quorate.core.timer.Timer;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.core.wrapper.ServiceWrapper;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;

/** Repeats recorded calls on one unreplicated service, and then moves the agreed time past its pending deadlines. Used once. */
final class Replayer {
    private static final int MAX_KEPT_RESULT_BYTES = 2048;
    private static final int MAX_TIMERS_BETWEEN_CALLS = 8;

    /** After the last call, this many timers fire exactly at their deadlines. Timers that renew themselves would never end. */
    private static final int PUNCTUAL_TIMERS = 128;

    /** The time then jumps to the latest deadline this often, so that frequent timers cannot hide a distant one. */
    private static final int JUMPS = 3;

    private static final int MAX_TIMERS_PER_JUMP = 512;

    private final ReplaySubject subject;
    private final ReplicatedService service;
    private final Optional<MapService> map;
    private final Optional<TimerSource> timers;
    private final List<Step> steps = new ArrayList<>();
    private final Set<String> completedHandlers = new TreeSet<>();
    private final Map<String, String> failedHandlers = new TreeMap<>();

    private Map<Bytes, Bytes> entries = Map.of();
    private Map<String, Bytes> fields = Map.of();
    private Optional<Error> error = Optional.empty();
    private SequenceNumber position = SequenceNumber.ZERO;
    private Instant now = Instant.EPOCH;
    private CallRules rules = CallRules.newest();

    Replayer(ReplaySubject subject, ReplicatedService service) {
        this.subject = subject;
        this.service = service;
        this.timers = service.timerSource();
        this.map = ServiceWrapper.find(service, MapService.class);
        if (ForwardingService.unwrap(service) instanceof MapService own) {
            own.serviceMap().markUnwrapped();
        }
    }

    /** Returns the steps, up to the first that ends in an {@link #error}. */
    List<Step> replay(List<Recording.Call> calls) throws Exception {
        step(Step.START, Bytes.EMPTY, () -> new byte[0]);
        for (int i = 0; i < calls.size(); i++) {
            Operation operation = calls.get(i).operation().withServiceVersion(service.newestServiceVersion());
            if (calls.get(i).isFastRead()) {
                step(i, Bytes.EMPTY, () -> service.read(operation).value());
                continue;
            }
            if (!operation.sequenceNumber().equals(position)) {
                rules = operation.rules();
                beginBatch(operation.sequenceNumber(), operation.time(), MAX_TIMERS_BETWEEN_CALLS);
            }
            step(i, Bytes.EMPTY, () -> service.execute(operation));
        }
        passDeadlines();
        return steps;
    }

    /** Returns the failed assertion or other error of the last step. */
    Optional<Error> error() {
        return error;
    }

    Set<String> completedHandlers() {
        return completedHandlers;
    }

    /** Returns the first exception of each handler that threw one. */
    Map<String, String> failedHandlers() {
        return failedHandlers;
    }

    private void passDeadlines() throws Exception {
        for (int i = 0; i < PUNCTUAL_TIMERS && pending().isPresent(); i++) {
            beginBatch(position.next(), pending().orElseThrow().deadline(), 1);
        }
        for (int i = 0; i < JUMPS && pending().isPresent(); i++) {
            beginBatch(position.next(), latestDeadline(), MAX_TIMERS_PER_JUMP);
        }
    }

    private Optional<Timer> pending() {
        return error.isPresent() ? Optional.empty() : timers.flatMap(TimerSource::earliest);
    }

    /** A source shows only its earliest timer, so this removes one after another from a copy of the service. */
    private Instant latestDeadline() throws Exception {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        service.snapshot(new SnapshotWriter(state, service.newestServiceVersion()));
        ReplicatedService copy = subject.create();
        TimerSource source = copy.timerSource().orElseThrow();
        copy.restore(new SnapshotReader(new ByteArrayInputStream(state.toByteArray()), service.newestServiceVersion()));
        Instant latest = now;
        for (int i = 0; i < MAX_TIMERS_PER_JUMP && source.earliest().isPresent(); i++) {
            latest = source.earliest().orElseThrow().deadline();
            source.remove(operation(source.earliestDue(latest, any -> true).orElseThrow(), latest, i));
        }
        return latest;
    }

    private void beginBatch(SequenceNumber at, Instant time, int maxTimers) throws Exception {
        position = at;
        now = time.isAfter(now) ? time : now;
        for (int fired = 0; fired < maxTimers && pending().isPresent(); fired++) {
            TimerSource source = timers.orElseThrow();
            Optional<Timer> due = source.earliestDue(now, any -> true);
            if (due.isEmpty()) {
                return;
            }
            Operation timer = operation(due.get(), now, fired);
            source.remove(timer);
            step(Step.TIMER, timer.bytes(), () -> fire(source, timer));
        }
    }

    private Operation operation(Timer timer, Instant time, int fired) {
        Bytes seed = Bytes.wrap(
                ByteBuffer.allocate(Long.BYTES).putLong(position.value()).array());
        return Operation.of(timer.client(), position, timer.key(), rules)
                .inBatch(new AgreedValues(time, seed, Bytes.EMPTY), -1 - fired)
                .withServiceVersion(service.newestServiceVersion());
    }

    private byte[] fire(TimerSource source, Operation timer) {
        try {
            source.fire(timer);
            completedHandlers.add(source.nameOf(timer.bytes()));
            return new byte[0];
        } catch (FailedAssertionException e) {
            throw e.error();
        } catch (Exception e) {
            failedHandlers.putIfAbsent(source.nameOf(timer.bytes()), LogText.origin(e));
            throw new IllegalStateException(e); // Replicas do not compare the reason for which a handler refuses.
        }
    }

    private void step(int call, Bytes timerKey, Callable<byte[]> action) throws IOException {
        if (error.isPresent()) {
            return;
        }
        Step.Ending ending = Step.Ending.RESULT;
        Bytes answer = Bytes.EMPTY;
        try {
            answer = Bytes.copyOf(action.call());
        } catch (OperationRefusedException e) {
            ending = Step.Ending.REFUSAL;
            answer = Bytes.wrap(e.reason());
        } catch (Exception e) {
            ending = Step.Ending.EXCEPTION;
        } catch (AssertionError | LinkageError e) {
            error = Optional.of(e);
            String name = e instanceof AssertionError
                    ? "a failed assertion"
                    : e.getClass().getName();
            steps.add(new Step(call, timerKey.toHex(), Step.Ending.ERROR, name, new TreeMap<>(), new TreeMap<>()));
            return;
        }
        if (answer.length() > MAX_KEPT_RESULT_BYTES) {
            ending = Step.Ending.LONG_ANSWER;
            answer = Digest.sha256(answer).toBytes();
        }
        steps.add(new Step(call, timerKey.toHex(), ending, answer.toHex(), changedEntries(), changedFields()));
    }

    private SortedMap<String, String> changedEntries() {
        Map<Bytes, Bytes> before = entries;
        entries = new HashMap<>();
        map.ifPresent(own -> own.state()
                .range(Bytes.EMPTY, Optional.empty())
                .forEach(entry -> entries.put(entry.key(), entry.value())));
        return changes(before, entries, Bytes::toHex);
    }

    private SortedMap<String, String> changedFields() throws IOException {
        Map<String, Bytes> before = fields;
        fields = subject.fields(service);
        return changes(before, fields, name -> name);
    }

    private static <K extends Comparable<K>> SortedMap<String, String> changes(
            Map<K, Bytes> before, Map<K, Bytes> after, Function<K, String> names) {
        SortedMap<String, String> changes = new TreeMap<>();
        for (K key : Step.differing(before, after)) {
            changes.put(
                    names.apply(key),
                    after.containsKey(key)
                            ? Digest.sha256(after.get(key)).toBytes().toHex()
                            : "");
        }
        return changes;
    }
}
