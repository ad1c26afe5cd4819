package dev.quorate.simulator.node;

import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.driver.Host;
import dev.quorate.core.driver.Job;
import dev.quorate.core.driver.Network;
import dev.quorate.core.driver.ReplicaDriver;
import dev.quorate.core.driver.Rounds;
import dev.quorate.core.driver.ServiceSteps;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** A replica's process from its start to its crash: hosts production's {@link ReplicaDriver} on virtual time. */
final class ProcessRun implements Host {
    private static final long CHECKPOINT_TIMEOUT_NANOS = 200_000_000;

    private final World world;
    private final SimReplica replica;
    private final ReplicaLifecycle lifecycle;
    private final VirtualLanes lanes;
    private final ReplicaDriver driver;
    private final Randomness random;
    private final KnownKeys keys = new KnownKeys();
    private EpochRun epoch;
    private boolean alive = true;
    private boolean closing;

    /** The next round, and its time; {@link Long#MAX_VALUE} if none is planned. */
    private Scheduler.Cancellable nextRound = () -> {};

    private long nextRoundNanos = Long.MAX_VALUE;
    private boolean isInRound;

    /** By how much the running step is ahead of virtual time, because of its calls and signatures. */
    private long spentNanos;

    ProcessRun(World world, SimReplica replica, ReplicaLifecycle lifecycle, Randomness random) {
        this.world = world;
        this.replica = replica;
        this.lifecycle = lifecycle;
        this.random = random;
        lanes = new VirtualLanes(world, replica, this, random);
        ReplicaObserver observer = new ReplicaObserver() {
            @Override
            public void applied(ReplicaId self, Effect effect) {
                epoch.applied(effect);
            }
        };
        driver = new ReplicaDriver(
                lifecycle,
                this,
                observer,
                new ServiceSteps(lifecycle.current().core().service(), this::keep, this));
        lifecycle
                .current()
                .core()
                .service()
                .whenCallBegins(call -> spentNanos += world.workTimes().ofCall(call));
    }

    EpochRun epoch() {
        return epoch;
    }

    KnownKeys keys() {
        return keys;
    }

    VirtualLanes lanes() {
        return lanes;
    }

    ReplicaDriver driver() {
        return driver;
    }

    void start() {
        Host.Step connect = () -> {
            driver.connect();
            return () -> {
                drive(driver::begin, this::endRound);
                ifAlive(this::tick);
            };
        };
        lanes.run(Job.ENTER_EPOCH, connect);
    }

    private void tick() {
        driver.tick();
        long next = replica.clock().when(nanoTime() + ReplicaDriver.TICK_PERIOD.toNanos());
        world.scheduler().at(next, () -> ifAlive(this::tick));
    }

    private void keep(SequenceNumber at, StateImage image) throws StoreException {
        replica.map().onKeep(at, image);
        lifecycle.keep(at, image);
        replica.show(new Observation.StateKept(world.now(), replica.id(), at));
    }

    // --- rounds

    /** Runs a round now, with the work and the timers that are due. */
    void runRound() {
        nextRound.cancel();
        nextRoundNanos = Long.MAX_VALUE;
        if (!isInRound) {
            drive(driver::handleWork, () -> drive(driver::applyEffects, this::endRound));
        }
    }

    /** Runs a part of a round. What follows has to wait for its signatures. */
    private void drive(Runnable part, Runnable then) {
        isInRound = true;
        part.run();
        afterSpentTime(then);
    }

    private void endRound() {
        isInRound = false;
        wake();
    }

    /** Ends a step. Goes on once the time of its calls and signatures has passed. */
    void afterSpentTime(Runnable then) {
        if (spentNanos == 0) {
            then.run();
        } else {
            long end = nanoTime();
            spentNanos = 0;
            world.scheduler().at(replica.clock().when(end), () -> ifAlive(then));
        }
    }

    private void onSignature() {
        long nanos = world.workTimes().ofSignature(replica.id(), world.now() + spentNanos);
        spentNanos += nanos;
        if (nanos > 0) {
            replica.reached(Situation.SIGNER_AWAITED);
        }
    }

    /** Work gathers for a while before a round takes it, as while a thread wakes up. */
    @Override
    public void wake() {
        if (!alive || isInRound) {
            return;
        }
        long longestGathering = world.timing().maxDrainNanos();
        if (!driver.hasWork()) {
            planRound(replica.clock().when(driver.nextDueNanos()));
        } else if (nextRoundNanos > world.now() + longestGathering) {
            planRound(world.now() + random.between(0, longestGathering));
        }
    }

    private void planRound(long atNanos) {
        if (atNanos < nextRoundNanos) {
            nextRound.cancel();
            nextRoundNanos = atNanos;
            nextRound = world.scheduler().at(atNanos, () -> ifAlive(this::runRound));
        }
    }

    // --- the rest of a host

    @Override
    public long nanoTime() {
        return replica.clock().nanoTime() + spentNanos;
    }

    @Override
    public long wallClockMillis() {
        return replica.clock().wallClockMillis() + spentNanos / 1_000_000;
    }

    @Override
    public Bytes secret() {
        Randomness stream = world.seed().stream("replica secret", replica.id().value());
        ByteBuffer secret = ByteBuffer.allocate(2 * Long.BYTES);
        return Bytes.wrap(secret.putLong(stream.nextLong()).putLong(world.now()).array());
    }

    @Override
    public int longestRound() {
        return world.timing().longestRound();
    }

    @Override
    public void run(Job job, Step step) {
        lanes.run(job, step);
    }

    @Override
    public Network enter(Rounds rounds) {
        boolean isLater = epoch != null;
        rounds.epoch().core().sealer().meter().whenSigning(this::onSignature);
        keys.enter(rounds.epoch().membership().config());
        world.usigs().entered(replica.id(), rounds.epoch().membership().config());
        replica.disk().faults().takeBusyNanos();
        epoch = new EpochRun(world, replica, this, rounds);
        if (isLater) {
            epoch.others().forEach(other -> world.network().reconnect(replica.peer(), other));
        }
        return epoch;
    }

    @Override
    public void report(Notice notice) {
        world.journal().add(new SimEvent.Noticed(world.now(), epoch.id(), notice));
        replica.noticed(notice);
    }

    @Override
    public void halted(String reason) {
        ifAliveNow(() -> replica.stop(reason));
    }

    @Override
    public void removed() {
        if (driver.isRunning()) { // At the end of its last epoch, the driver ends first.
            epoch.onDismissed(Situation.REMOVED_WHILE_AWAY);
        }
        replica.removed();
    }

    @Override
    public void keyRefused(ConfigException advice) {
        epoch.onDismissed(Situation.KEY_REFUSED);
        replica.stop(advice.getMessage());
    }

    @Override
    public Logger log(Class<?> part) {
        return NOPLogger.NOP_LOGGER;
    }

    // --- its end

    /** The replica is asked to stop. As in production, it first tries to reach a checkpoint. */
    void beginClose() {
        closing = true;
        ifAlive(() -> epoch.post(new Event.Stopping()));
        closeAfter(CHECKPOINT_TIMEOUT_NANOS);
    }

    boolean isClosing() {
        return closing;
    }

    void closeAfter(long nanos) {
        world.scheduler().after(nanos, () -> ifAlive(this::close));
    }

    /** Closes the store and the USIG, and ends the process. */
    void close() {
        useDisk(lifecycle::close);
        ifAliveNow(replica::closed);
    }

    /** Does something to the disk, which may end the process. */
    void useDisk(EffectQueue.StoreAction action) {
        Host.Step step = () -> {
            action.run();
            return () -> {};
        };
        lanes.perform(Job.WRITE_LOG, step, Runnable::run);
    }

    /** The process ends without closing anything. */
    void kill() {
        alive = false;
        driver.end();
    }

    /** Runs something unless the process has ended by then; a paused replica does it when it resumes. */
    void ifAlive(Runnable step) {
        ifAliveNow(() -> replica.whenRunning(step));
    }

    /** Runs the rest of a step unless the process has ended. A pause does not interrupt a step. */
    void ifAliveNow(Runnable step) {
        if (alive) {
            step.run();
        }
    }
}
