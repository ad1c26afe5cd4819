package dev.quorate.transport.driver;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.driver.ReplicaDriver;
import dev.quorate.core.runtime.Platform;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.crypto.Bytes;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.Counter;
import dev.quorate.transport.FakeProtocol;
import dev.quorate.transport.thread.Waiter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test's own thread plays the event loop. The replica thread never wakes by itself, so a lost wake-up fails a test. */
class ReplicaLoopTest {
    private static final Event EVENT = new Event.PeerConnected(new ReplicaId(1));
    private static final TimerId TIMER = new TimerId(TimerId.Kind.STATUS, View.ZERO);
    private static final Effect PERSIST = new Effect.Persist(new SequenceNumber(1), Bytes.EMPTY);
    private static final Effect STOP_TIMER = new Effect.StopTimer(TIMER);
    private static final Effect START_TIMER = new Effect.StartTimer(TIMER, Duration.ZERO);

    /** An event that was handled or an effect that was applied. */
    private record Step(Object what, Thread thread) {}

    private final List<Step> steps = new CopyOnWriteArrayList<>();
    private final AtomicReference<Runnable> beforeSleep = new AtomicReference<>(() -> {});
    /** An inbox queues work without waking anybody. */
    private final AtomicBoolean isQuiet = new AtomicBoolean();

    private final Queue<Runnable> planned = new ConcurrentLinkedQueue<>();
    private final AtomicInteger signals = new AtomicInteger();
    private final Waiter waiter = new SoundSleeper();
    private final ThreadHost host = new ThreadHost() {
        @Override
        public void wake() {
            if (!isQuiet.get()) {
                waiter.signal();
            }
        }
    };

    @TempDir
    private Path folder;

    private ReplicaLifecycle lifecycle;
    private ReplicaDriver driver;
    private ReplicaLoop loop;
    private FutureTask<Void> running;
    private Thread replicaThread;

    @AfterEach
    void stop() throws InterruptedException {
        driver.stop();
        replicaThread.join();
        lifecycle.close();
    }

    @Test
    void theRoundOfAnIdleReplicaRunsOnTheCaller() {
        start(false, () -> List.of(PERSIST, STOP_TIMER));
        bringEvent();
        assertThat(steps).containsExactly(onCaller(EVENT), onCaller(PERSIST), onCaller(STOP_TIMER));
        assertThat(signals).hasValue(0);
    }

    @Test
    void effectsThatMayBlockAreAppliedOnTheReplicaThread() {
        start(true, () -> List.of(PERSIST, STOP_TIMER));
        loop.onLoad(true, 0);
        bringEvent();
        eventually().until(() -> steps.size() >= 3);
        assertThat(steps).containsExactly(onCaller(EVENT), onReplicaThread(PERSIST), onReplicaThread(STOP_TIMER));
    }

    @Test
    void theCallerSyncsUnderALightLoadOnly() {
        start(true, () -> List.of(PERSIST, STOP_TIMER));
        bringEvent();
        assertThat(steps).containsExactly(onCaller(EVENT), onCaller(PERSIST), onCaller(STOP_TIMER));

        loop.onLoad(true, 0);
        loop.onLoad(false, 1);
        bringEvent();
        eventually().until(() -> steps.contains(onReplicaThread(STOP_TIMER)));

        loop.onLoad(false, Duration.ofSeconds(3).toNanos());
        assertThat(loop.isLight()).isTrue();
    }

    @Test
    void aNewSegmentIsLeftToTheReplicaThread() {
        start(
                true,
                () -> List.of(new Effect.Persist(new SequenceNumber(1), Bytes.wrap(new byte[16 << 20])), STOP_TIMER));

        bringEvent();

        eventually().until(() -> steps.contains(onReplicaThread(STOP_TIMER)));
    }

    @Test
    void resultsGoToTheEventLoopUnlessHandlingThemMayBlock() {
        start(false, List::of);
        bringEvent();

        queueEvent();
        loop.wake();
        planned.remove().run();
        assertThat(steps).containsExactly(onCaller(EVENT), onCaller(EVENT));

        loop.enter(true);
        bringEvent();
        eventually().until(() -> steps.contains(onReplicaThread(EVENT)));
        assertThat(planned).isEmpty();
    }

    @Test
    void aRoundThatMeetsAStopIsCompleted() throws Exception {
        start(true, () -> {
            driver.stop();
            return List.of(PERSIST);
        });
        loop.onLoad(true, 0);
        bringEvent();
        running.get();
        bringEvent();
        assertThat(steps).containsExactly(onCaller(EVENT), onReplicaThread(PERSIST));
    }

    @Test
    void workWaitsForTheFirstEvents() {
        prepare(false, List::of);
        bringEvent();
        assertThat(steps).isEmpty();
        replicaThread.start();
        eventually().until(() -> steps.contains(onReplicaThread(EVENT)));
    }

    @Test
    void aHaltInTheCallersRoundStopsTheReplica() throws Exception {
        start(false, () -> List.of(PERSIST, new Effect.Halt("a test says so")));
        bringEvent();
        running.get();
        assertThat(host.failures).singleElement().isInstanceOf(HaltException.class);
        assertThat(steps).extracting(Step::what).doesNotContain(PERSIST);
    }

    /** A USIG that is written in another language can throw one. */
    @Test
    void anUndeclaredExceptionInTheCallersRoundStopsTheReplica() {
        IOException undeclared = new IOException("a test says so");
        start(false, () -> sneak(undeclared));
        bringEvent();
        assertThatThrownBy(running::get).rootCause().isSameAs(undeclared);
    }

    @Test
    void anEarlierTimerWakesTheReplicaThread() {
        start(false, () -> List.of(START_TIMER));
        bringEvent();
        eventually().until(() -> steps.contains(onReplicaThread(new Event.TimerFired(TIMER))));
    }

    @Test
    void anEarlierTimerIsSeenByAReplicaThreadThatIsAboutToSleep() {
        prepare(false, () -> List.of(START_TIMER));
        CompletableFuture<Void> isAboutToSleep = new CompletableFuture<>();
        CompletableFuture<Void> maySleep = new CompletableFuture<>();
        beforeSleep.set(() -> {
            isAboutToSleep.complete(null);
            maySleep.join();
        });
        replicaThread.start();
        isAboutToSleep.join();
        bringEvent();
        maySleep.complete(null);
        assertThat(steps).contains(onCaller(START_TIMER));
        eventually().until(() -> steps.contains(onReplicaThread(new Event.TimerFired(TIMER))));
    }

    /** A worker calls this after each frame, and a hostile peer sends only invalid ones. */
    @Test
    void withoutWorkTheReplicaThreadIsNotWoken() {
        start(false, List::of);
        loop.wake();
        assertThat(signals).hasValue(0);
    }

    @Test
    void aPassTakesSmallFramesWhileItsTimeLastsAndEndsWithARound() {
        start(false, List::of);
        EmbeddedChannel channel = new EmbeddedChannel();
        ReadPass pass = new ReadPass(channel.eventLoop(), loop, false);
        assertThat(pass.takes(Bytes.wrap(new byte[1 << 20]))).isFalse();
        assertThat(pass.takes(Bytes.EMPTY)).isTrue();
        queueEvent();
        eventually().pollInSameThread().until(() -> !pass.takes(Bytes.EMPTY));
        assertThat(steps).isEmpty();

        channel.runPendingTasks();
        assertThat(steps).containsExactly(onCaller(EVENT));
        assertThat(pass.takes(Bytes.EMPTY)).isTrue();
        assertThat(new ReadPass(channel.eventLoop(), loop, true).takes(Bytes.EMPTY))
                .isFalse();
    }

    private void queueEvent() {
        isQuiet.set(true);
        host.rounds.post(EVENT);
        isQuiet.set(false);
    }

    private void bringEvent() {
        queueEvent();
        loop.runRoundOrWake(planned::add);
    }

    private static Step onCaller(Object what) {
        return new Step(what, Thread.currentThread());
    }

    private Step onReplicaThread(Object what) {
        return new Step(what, replicaThread);
    }

    /** Returns once the replica thread sleeps. */
    private void start(boolean storeMayBlock, Supplier<List<Effect>> effectsOfEvent) {
        prepare(storeMayBlock, effectsOfEvent);
        CompletableFuture<Void> isIdle = new CompletableFuture<>();
        beforeSleep.set(() -> isIdle.complete(null));
        replicaThread.start();
        isIdle.join();
        eventually().until(() -> replicaThread.getState() == Thread.State.TIMED_WAITING);
    }

    private void prepare(boolean storeMayBlock, Supplier<List<Effect>> effectsOfEvent) {
        ClusterKeys keys = ClusterKeys.of(4, 1);
        FakeProtocol protocol = new FakeProtocol(event -> event.equals(EVENT) ? effectsOfEvent.get() : List.of());
        Platform platform = new Platform() {
            @Override
            public ReplicaCore core(
                    ClusterConfig config, Identity key, ReplicatedService service, Optional<ReplicaUsig> usig) {
                ReplicaCore real = Platform.super.core(config, key, service, usig);
                return new ReplicaCore(real.id(), real.validator(), protocol, real.service(), real.sealer());
            }
        };
        Optional<StoreProvider> store = storeMayBlock ? Optional.of(FileStore.in(folder)) : Optional.empty();
        ReplicaSetup setup = new ReplicaSetup(
                keys.config(),
                keys.replica(0),
                new Counter(),
                ReplicaObserver.NONE,
                Optional.empty(),
                Optional.empty(),
                store,
                true,
                ReplicaFiles.NONE,
                false,
                Set.of());
        try {
            lifecycle = ReplicaLifecycle.open(setup, platform);
            driver = new ReplicaDriver(lifecycle, host, new Recorder());
            driver.connect();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        loop = new ReplicaLoop(driver, waiter);
        running = new FutureTask<>(loop::run, null);
        replicaThread = new Thread(running);
    }

    @SuppressWarnings("unchecked") // The cast hides the exception from the compiler.
    private static <T extends Throwable> List<Effect> sneak(Throwable e) throws T {
        throw (T) e;
    }

    private final class Recorder implements ReplicaObserver {
        @Override
        public void handled(ReplicaId self, Event event) {
            if (event.equals(EVENT) || event instanceof Event.TimerFired) {
                steps.add(new Step(event, Thread.currentThread()));
            }
        }

        @Override
        public void applied(ReplicaId self, Effect effect) {
            steps.add(new Step(effect, Thread.currentThread()));
        }
    }

    /** Sleeps until it is signalled, unless a timer is due. */
    private final class SoundSleeper extends Waiter {
        @Override
        public void signal() {
            signals.incrementAndGet();
            super.signal();
        }

        @Override
        public void await(long nanos, BooleanSupplier hasWork) {
            beforeSleep.get().run();
            super.await(nanos > 0 ? Long.MAX_VALUE : 0, hasWork);
        }
    }
}
