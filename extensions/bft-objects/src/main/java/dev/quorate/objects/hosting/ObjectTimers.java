package dev.quorate.objects.hosting;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.core.timer.Timer;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.table.Layout;
import dev.quorate.objects.table.Schedule;
import dev.quorate.objects.table.Table;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Fires the {@link StoredTimers} of a service. Each field is a collection of deadlines, so it is declared, counted, watched and checked for
 * new versions like any other. {@link MapTimers} orders the keys of all these entries by time.
 */
public final class ObjectTimers implements TimerSource, Schedule {
    private final ObjectService service;
    private final HostedObjects objects;
    private final MapTimers schedule;

    /** What its field held for the timer that was removed last. */
    private Optional<Instant> removedDeadline = Optional.empty();

    public ObjectTimers(ObjectService service, HostedObjects objects) {
        this.service = service;
        this.objects = objects;
        this.schedule = new MapTimers(service, Layout.TIMERS, objects::execute);
        objects.tables().scheduleWith(this);
    }

    @Override
    public <K> void set(Table<K, Instant> table, K key, Instant wanted) {
        Optional<Operation> call = objects.agreed().operation();
        Instant deadline = call.map(own -> objects.recorder().deadlineWithRoom(wanted, own.client()))
                .orElse(wanted);
        objects.tables().writeWhole(() -> table.put(key, deadline, at -> schedule(call, at, deadline)));
    }

    private void schedule(Optional<Operation> call, Bytes at, Instant deadline) {
        StateMap state = objects.tables().state();
        try {
            if (call.isPresent()) {
                schedule.set(call.get(), state, at, deadline);
            } else {
                schedule.put(state, new Timer(at, deadline, StoredTimers.MIGRATION));
            }
        } catch (OperationRefusedException e) {
            throw new UnfitException(e.getMessage());
        }
    }

    @Override
    public <K> boolean cancel(Table<K, Instant> table, K key) {
        boolean wasSet = table.remove(key);
        if (wasSet) {
            objects.tables()
                    .writeWhole(() -> schedule.cancel(
                            objects.tables().state(), table.layout().encodeKey(key)));
        }
        return wasSet;
    }

    /** A step is not due in the batch that sets it, so calls get their turn. */
    @Override
    public void setStep(Bytes key) {
        Instant deadline = objects.agreed()
                .operation()
                .map(call -> call.time().plusMillis(1))
                .orElse(Instant.EPOCH);
        schedule.put(objects.tables().state(), new Timer(key, deadline, StoredTimers.MIGRATION));
    }

    /** Whether the timer of an index is set. */
    public boolean hasSteps() {
        return objects.tables()
                .indexes()
                .stepKeys()
                .anyMatch(key -> schedule.deadline(service.state(), key).isPresent());
    }

    public boolean isDue(Operation timer) {
        return schedule.deadline(service.state(), timer.bytes())
                .filter(deadline -> !deadline.isAfter(timer.time()))
                .isPresent();
    }

    @Override
    public Optional<Timer> earliest() {
        return schedule.earliest();
    }

    @Override
    public Optional<Timer> earliestDue(Instant now, Predicate<ClientId> clients) {
        return schedule.earliestDue(now, clients);
    }

    @Override
    public ClientId ownerOf(Timer timer) {
        return schedule.ownerOf(timer);
    }

    @Override
    public boolean isRetry(Operation timer) {
        return schedule.isRetry(timer);
    }

    @Override
    public void remove(Operation timer) throws Exception {
        schedule.remove(timer);
        changeField(timer, table -> {
            removedDeadline = table.getAt(timer.bytes());
            table.removeAt(timer.bytes());
        });
    }

    @Override
    public void fire(Operation timer) throws Exception {
        try {
            service.execute(timer);
        } catch (Exception e) {
            if (timer.rules().has(Versions.Feature.RETRIED_TIMERS)) {
                retry(timer);
            }
            throw e;
        }
    }

    /** The field gets its deadline back. So nothing that the service sees depends on the retries, which the journal omits. */
    public void retry(Operation timer) throws Exception {
        schedule.retry(timer);
        changeField(timer, table -> removedDeadline.ifPresent(deadline -> table.putAt(timer.bytes(), deadline)));
    }

    /** A transaction, so that watches see it, and under rules without a budget, so that it cannot fail. */
    private void changeField(Operation timer, Consumer<Table<?, Instant>> change) throws Exception {
        service.serviceMap().transact(withoutBudget(timer), state -> objects.changeTimers(timer, state, change));
    }

    static Operation withoutBudget(Operation timer) {
        return timer.withRules(new CallRules(timer.rules().level(), Limits.defaults()));
    }

    @Override
    public void onRefused(Operation timer, OperationRefusedException refusal) throws Exception {
        objects.recorder().onRefused(timer, service.serviceMap(), refusal);
    }

    /** Without the key: any client can read this name in a replica's status. */
    @Override
    public String nameOf(Bytes key) {
        return nameOfField(objects.tables().nameOf(key).orElseThrow());
    }

    public static String nameOfField(String field) {
        return "the timer " + field;
    }
}
