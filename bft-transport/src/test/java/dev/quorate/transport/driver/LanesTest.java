package dev.quorate.transport.driver;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.driver.ServiceSteps;
import dev.quorate.core.message.Result;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import dev.quorate.testing.Patience;
import dev.quorate.transport.SlowlyWritten;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The service goes on while its state is written. */
class LanesTest {
    private final SlowlyWritten service = new SlowlyWritten();
    private final List<Event> done = new CopyOnWriteArrayList<>();
    private final ThreadHost host = new ThreadHost();
    private final List<Throwable> failures = host.failures;
    private ServiceSteps steps = steps(service, (at, image) -> {});

    private ServiceSteps steps(ReplicatedService of, ServiceSteps.StateStore states) {
        return new ServiceSteps(new ServiceRunner(of, CallRules.newest(), 0), states, host);
    }

    @AfterEach
    void stop() throws InterruptedException {
        host.lanes.stop(steps::closeSnapshot);
        service.writeOn();
        assertThat(host.lanes.joinService(Patience.LIMIT.toMillis())).isTrue();
        assertThat(service.openViews()).isZero();
    }

    @Test
    void operationsExecuteWhileAViewIsWritten() {
        steps.carryOut(execute(1), done::add);
        steps.carryOut(snapshot(1), done::add);
        steps.carryOut(execute(2), done::add);
        eventually().until(() -> done.contains(executed(2)));
        assertThat(done).containsExactly(executed(1), executed(2));

        service.writeOn();
        eventually().until(() -> done.size() == 3);
        assertThat(done.get(2)).isInstanceOfSatisfying(Event.SnapshotTaken.class, taken -> {
            assertThat(taken.sequenceNumber()).isEqualTo(seq(1));
            assertThat(taken.image().root(seq(1))).isEqualTo(image().root(seq(1)));
        });
        eventually().until(() -> service.openViews() == 0);
        assertThat(failures).isEmpty();
    }

    @Test
    void theNextViewIsTakenOnceTheOneBeforeIsClosed() {
        steps.carryOut(snapshot(1), done::add);
        steps.carryOut(snapshot(2), done::add);
        steps.carryOut(execute(3), done::add);
        eventually().until(() -> service.openViews() == 1);
        service.writeOn();
        eventually().until(() -> done.size() == 3);
        assertThat(done.stream().filter(Event.SnapshotTaken.class::isInstance)).hasSize(2);
        eventually().until(() -> service.openViews() == 0);
        assertThat(service.mostOpenViews()).isEqualTo(1);
    }

    @Test
    void aStateIsInstalledOnceTheOldOneIsWritten() {
        steps.carryOut(snapshot(1), done::add);
        steps.carryOut(new Effect.InstallState(seq(4), image()), done::add);
        eventually().until(() -> service.openViews() == 1);
        assertThat(service.restored()).isZero();
        service.writeOn();
        eventually().until(() -> done.size() == 2);
        assertThat(done.get(0)).isInstanceOf(Event.SnapshotTaken.class);
        assertThat(done.get(1)).isEqualTo(new Event.StateInstalled(seq(4)));
        assertThat(service.restored()).isEqualTo(1);
    }

    /** The service must never see a batch without the one before it. */
    @Test
    void droppingWorkLeavesNoGap() {
        for (int round = 0; round < 20; round++) {
            List<Long> seen = Collections.synchronizedList(new ArrayList<>());
            CompletableFuture<Void> queued = new CompletableFuture<>();
            CompletableFuture<Void> running = new CompletableFuture<>();
            steps.carryOut(execute(0), event -> {
                queued.join();
                running.complete(null);
            });
            for (int at = 1; at <= 20_000; at++) {
                steps.carryOut(
                        execute(at),
                        event -> seen.add(
                                ((Event.Executed) event).sequenceNumber().value()));
            }
            queued.complete(null);
            running.join();

            steps.dropWaiting();

            CompletableFuture<Event> idle = new CompletableFuture<>();
            steps.carryOut(execute(0), idle::complete);
            idle.join();
            assertThat(seen.stream().mapToLong(at -> at).max().orElse(0)).isEqualTo(seen.size());
        }
    }

    @Test
    void statesAreKeptBeforeTheyAreReported() {
        List<String> order = new CopyOnWriteArrayList<>();
        steps = steps(service, (at, image) -> order.add("keep " + at.value()));
        service.writeOn();
        steps.carryOut(snapshot(1), event -> order.add(event.getClass().getSimpleName()));
        steps.carryOut(
                new Effect.InstallState(seq(4), image()),
                event -> order.add(event.getClass().getSimpleName()));
        eventually().until(() -> order.size() == 4);
        assertThat(order).containsExactly("keep 1", "SnapshotTaken", "keep 4", "StateInstalled");
        assertThat(failures).isEmpty();
    }

    @Test
    void d4AStateThatCannotBeKeptIsNotReportedAndStopsTheReplica() {
        steps = steps(service, (at, image) -> {
            throw new StoreException(StoreException.Reason.FAILED, "a test says so");
        });
        service.writeOn();
        steps.carryOut(snapshot(1), done::add);
        eventually().until(() -> failures.size() == 1);
        assertThat(failures.get(0)).hasMessage("a test says so");
        assertThat(done).isEmpty();
    }

    /** A probe would have the slower replicas restarted again and again, and no quorum would ever finish. */
    @Test
    void aMigrationMayTakeAnyTime() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        MapService slow = new MapService() {
            @Override
            protected byte[] execute(Operation operation, StateMap state) {
                return new byte[0];
            }

            @Override
            public int newestServiceVersion() {
                return 1;
            }

            @Override
            protected void migrateToVersion(int version, StateMap state) {
                begun.complete(null);
                mayEnd.join();
            }
        };
        steps = steps(slow, (at, image) -> {});
        steps.carryOut(new Effect.Execute(seq(1), List.of(), OptionalInt.of(1)), done::add);
        begun.join();

        long busyNanos = steps.busyNanos();

        mayEnd.complete(null);
        assertThat(busyNanos).isZero();
    }

    @Test
    void aViewThatCannotBeWrittenStopsTheReplica() {
        service.failWriting();
        service.writeOn();
        steps.carryOut(snapshot(1), done::add);
        eventually().until(() -> failures.size() == 1);
        assertThat(failures.get(0)).hasMessage("a test says so");
    }

    @Test
    void whatIsCutShortByStoppingIsNoFailure() throws InterruptedException {
        steps.carryOut(snapshot(1), done::add);
        steps.carryOut(snapshot(2), done::add);
        steps.carryOut(new Effect.InstallState(seq(4), image()), done::add);
        eventually().until(() -> service.openViews() == 1);
        host.lanes.stop(steps::closeSnapshot);
        assertThat(host.lanes.joinService(Patience.LIMIT.toMillis())).isTrue();
        assertThat(service.openViews()).isZero();
        assertThat(done).isEmpty();
        assertThat(failures).isEmpty();
    }

    private static StateImage image() {
        StateImage.Builder image = new StateImage.Builder(Bookkeeping.of(Bytes.EMPTY), Optional.empty());
        try {
            image.writer().write(SlowlyWritten.state());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return image.build();
    }

    private static Effect.ForService execute(long at) {
        return new Effect.Execute(seq(at), List.of());
    }

    private static Event executed(long at) {
        return new Event.Executed(seq(at), List.<Result>of());
    }

    private static Effect.ForService snapshot(long at) {
        return new Effect.TakeSnapshot(seq(at), Bookkeeping.of(Bytes.EMPTY));
    }

    private static SequenceNumber seq(long value) {
        return new SequenceNumber(value);
    }
}
