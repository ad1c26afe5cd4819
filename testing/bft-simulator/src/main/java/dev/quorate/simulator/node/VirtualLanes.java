package dev.quorate.simulator.node;

import dev.quorate.core.ConfigException;
import dev.quorate.core.driver.Host;
import dev.quorate.core.driver.Job;
import dev.quorate.core.storage.StoreException;
import dev.quorate.simulator.disk.PowerFailure;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.usig.UsigBudget;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** The lanes of one process. Each job takes virtual time, and the process may end before, during or after it. */
final class VirtualLanes {
    /** The share of the work on a map that may take as long as a snapshot, so that other lanes overtake it. */
    private static final double SLOW_MAP_WORK = 0.1;

    /** The share of the readers' reads that may outlast checkpoints, a state transfer or an epoch. */
    private static final double LONG_READS = 0.1;

    private static final int SNAPSHOTS_IN_A_LONG_READ = 50;

    private static final long REFILL_POLL_NANOS = 20_000_000;

    private final World world;
    private final SimReplica replica;
    private final ProcessRun process;
    private final NodeTiming timing;
    private final Randomness random;

    /** Whether the service hangs in whatever it is doing. */
    private boolean hanging;
    /** The steps that wait until the service stops hanging. */
    private final Deque<Runnable> hung = new ArrayDeque<>();

    private long checkpoints;
    private long installs;

    VirtualLanes(World world, SimReplica replica, ProcessRun process, Randomness random) {
        this.world = world;
        this.replica = replica;
        this.process = process;
        this.timing = world.timing();
        this.random = random;
    }

    void run(Job job, Host.Step step) {
        Runnable atOnce = () -> perform(job, step, Runnable::run);
        Runnable onDisk = () -> perform(job, step, this::afterDisk);
        checkpoints += job == Job.KEEP_SNAPSHOT ? 1 : 0;
        installs += job == Job.KEEP_INSTALLED_STATE ? 1 : 0;
        switch (job) {
            case RENEW_USIG, ENTER_EPOCH -> atOnce.run();
            case WRITE_LOG, KEEP_INSTALLED_STATE, KEEP_SNAPSHOT -> onDisk.run();
            case CALL -> inService(random.between(0, timing.maxExecutionNanos()), () -> call(step));
            case READ -> read(step);
            case INSTALL_STATE -> inService(random.between(0, timing.maxSnapshotNanos()), atOnce);
            case TAKE_SNAPSHOT, CLOSE_SNAPSHOT -> inService(0, atOnce);
            case STORE_MAP ->
                inService(
                        timing.extraSnapshotNanos() + random.between(0, timing.maxSnapshotNanos()),
                        () -> storeMap(step));
            case WRITE_SNAPSHOT -> inService(replica.map().exists() ? mapNanos() : 0, atOnce);
            case SPILL -> after(mapNanos(), () -> spill(step));
            case CHANGE_MAP, READ_MAP -> after(mapNanos(), onDisk);
            case INSPECT_STORE, INSPECT_USIG -> after(0, atOnce);
            case CERTIFY -> certify(step);
        }
    }

    /** From now on, no step of the service returns. */
    void hang() {
        hanging = true;
    }

    /** The service goes on. */
    void goOn() {
        hanging = false;
        while (!hanging && !hung.isEmpty()) {
            process.ifAlive(hung.remove());
        }
    }

    private void call(Host.Step step) {
        long writes = replica.map().writes();
        perform(Job.CALL, step, then -> {
            replica.map().ifWrittenSince(writes, Situation.SERVICE_WAITS_FOR_SPILL);
            process.afterSpentTime(then);
        });
    }

    private void spill(Host.Step step) {
        long writes = replica.map().writes();
        perform(Job.SPILL, step, then -> {
            replica.map().ifWrittenSince(writes, Situation.MAP_SPILLED);
            afterDisk(then);
        });
    }

    private void storeMap(Host.Step step) {
        perform(Job.STORE_MAP, step, then -> {
            if (replica.map().exists()) {
                replica.show(new Observation.MapStored(world.now(), replica.id()));
            }
            afterDisk(then);
        });
    }

    /** The counter moves at some moment of a slow USIG's time, so a crash may come before or after that. */
    private void certify(Host.Step step) {
        if (world.usigs()
                .of(replica.id())
                .budget()
                .filter(UsigBudget::isExhausted)
                .isPresent()) {
            replica.reached(Situation.USIG_RESERVE_SPENT);
            after(REFILL_POLL_NANOS, () -> certify(step));
            return;
        }
        Consumer<Runnable> answer = then -> world.usigs().answer(replica.id(), () -> process.ifAlive(then));
        long usual = world.usigs().uiNanos(replica.id());
        if (usual == 0) {
            perform(Job.CERTIFY, step, answer);
            return;
        }
        long nanos = random.between(usual / 2, usual * 3 / 2);
        long untilCounted = random.between(0, nanos);
        after(
                untilCounted,
                () -> perform(Job.CERTIFY, step, then -> after(nanos - untilCounted, () -> answer.accept(then))));
    }

    /** A read begins late, so it finds its state as old as a long read leaves it. */
    private void read(Host.Step step) {
        long checkpointsBefore = checkpoints;
        long installsBefore = installs;
        long longest = random.chance(LONG_READS)
                ? SNAPSHOTS_IN_A_LONG_READ * timing.maxSnapshotNanos()
                : timing.maxExecutionNanos();
        inService(random.between(0, longest), () -> {
            if (installs > installsBefore) {
                replica.reached(Situation.READ_OUTLASTS_INSTALL);
            } else if (checkpoints > checkpointsBefore + 1) {
                replica.reached(Situation.READ_OUTLASTS_CHECKPOINTS);
            }
            perform(Job.READ, step, process::afterSpentTime);
        });
    }

    private long mapNanos() {
        Randomness own = replica.map().timing();
        return own.between(0, own.chance(SLOW_MAP_WORK) ? timing.maxSnapshotNanos() : timing.maxExecutionNanos());
    }

    /** Performs a step, and gives what follows to {@code next}; unless the step ends the process. */
    void perform(Job job, Host.Step step, Consumer<Runnable> next) {
        Runnable then;
        try {
            then = step.perform();
        } catch (PowerFailure e) {
            process.ifAliveNow(() -> replica.crash(e.getMessage()));
            return;
        } catch (IOException | ConfigException | Error e) {
            process.ifAliveNow(() -> fail(job, e));
            return;
        }
        process.ifAliveNow(() -> next.accept(then));
    }

    /** Only a disk may fail. As in production, an error stops the replica: whether others get it, too, is unknown. */
    private void fail(Job job, Throwable cause) {
        if (cause instanceof StoreException) {
            replica.stop("its store failed: " + cause.getMessage());
        } else {
            replica.halt(job.failure(cause) + ": " + cause, cause);
        }
    }

    /** Goes on when the disk has finished what it was given. */
    private void afterDisk(Runnable then) {
        after(replica.disk().faults().takeBusyNanos(), then);
    }

    /** A step of the service's own code, which may hang. */
    private void inService(long nanos, Runnable step) {
        after(nanos, () -> {
            if (hanging) {
                hung.add(step);
            } else {
                step.run();
            }
        });
    }

    private void after(long nanos, Runnable step) {
        world.scheduler().after(nanos, () -> process.ifAlive(step));
    }
}
