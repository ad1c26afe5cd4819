package dev.quorate.simulator.node;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.driver.Network;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.FileStoreSettings;
import dev.quorate.core.storage.Recovered;
import dev.quorate.core.storage.StoppedStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.disk.PowerFailure;
import dev.quorate.simulator.disk.SimulatedDisk;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.usig.UsigDurability;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** A replica of a run, which can be started, crashed, paused and started again. Not thread-safe. */
public final class SimReplica implements SimNetwork.Node {
    /** What a right clock shows when a run begins, in milliseconds since 1970. */
    public static final long WALL_CLOCK_AT_START = 1_800_000_000_000L;
    /** So that correct replicas accept each other's times, the delays of the network included. Less for a small skew. */
    private static final int MAX_WALL_CLOCK_OFFSET_MILLIS = 3_000;
    /** Small, so that a run needs several. */
    private static final int SEGMENT_BYTES = 64 << 10;

    /** What waits for a paused replica at most: its peers' queues are bounded, and drop what is too much. */
    private static final int MAX_BACKLOG = 20_000;
    /** So many things that waited for a paused replica are worth counting. */
    private static final int MUCH = 1_000;

    private static final String CRASH = "replica crashes";

    private final World world;
    private final ReplicaId id;
    private final Peer peer;
    /** The configuration with which it is started: like a file, which may be older or newer than its store. */
    private ClusterConfig given;

    private final Function<ClusterConfig, Outbox> outboxes;
    private final boolean watched;
    private final boolean defersVotes;
    private final SimulatedDisk disk;
    private Durability durability = Durability.SYNC;
    private final Randomness random;
    private final Randomness damage;
    private final ServiceHealth health;
    private final MapHealth map;
    private final MachineClock clock;
    private final Deque<Runnable> backlog = new ArrayDeque<>();

    /** Null while it is down. */
    private ProcessRun process;

    private boolean started;
    /** Whether it ran before: then an empty disk is one that was lost. */
    private boolean lived;
    /** Whether its disk was lost, or damaged beyond what a crash does; or the counter of its USIG was lost. */
    private boolean mayForget;
    /** Whether that has happened since its last start. */
    private boolean isNewlyDamaged;
    /** How it will end when that is decided already. */
    private Optional<Ending> nextEnding = Optional.empty();

    /** The boot of its machine in which it ran last. */
    private String lastBoot = "";

    private boolean hasBeenDown;
    private boolean paused;
    /** How often it was paused or resumed: whether it still works on what had piled up. */
    private long pauses;

    private int inheritedRecords;
    private Duration viewTimeout = Duration.ZERO;

    /**
     * A replica that is not started yet.
     *
     * @param copy tells two replicas with one identity apart
     * @param outboxes where the messages go, by the configuration that it is in
     * @param watched whether the checkers see what it does: a correct replica
     */
    public SimReplica(World world, ReplicaId id, int copy, Function<ClusterConfig, Outbox> outboxes, boolean watched) {
        this.world = world;
        this.id = id;
        this.peer = new Peer.OfReplica(id);
        this.outboxes = outboxes;
        this.watched = watched;
        long number = id.value() + (long) copy * world.members().replicas().size();
        this.defersVotes =
                watched && world.seed().stream("deferred votes", number).chance(0.5);
        this.random = world.seed().stream("replica", number);
        int skew = world.members().config().limits().get(Limit.MAX_CLOCK_SKEW);
        int maxOffset = Math.min(MAX_WALL_CLOCK_OFFSET_MILLIS, skew * 3 / 10);
        this.clock = new MachineClock(
                world, world.seed().stream("wall clock", number).between(-maxOffset, maxOffset));
        this.damage = world.seed().stream("disk: damage", number);
        this.disk = new SimulatedDisk(world.seed().stream("disk", number).nextLong());
        disk.faults().setMaxSyncNanos(world.timing().maxSyncNanos());

        this.given = world.members().config();
        this.health = new ServiceHealth(world, this);
        this.map = new MapHealth(world, this, number);
    }

    public ReplicaId id() {
        return id;
    }

    public Peer peer() {
        return peer;
    }

    /** What it stores things on. */
    public SimulatedDisk disk() {
        return disk;
    }

    /** What faults have done to its service. */
    public ServiceHealth health() {
        return health;
    }

    /** What faults have done to its map. */
    public MapHealth map() {
        return map;
    }

    Durability durability() {
        return durability;
    }

    /** From its next start on it runs with the durability {@code memory}, and so forgets everything whenever it stops. */
    public void keepNothing() {
        durability = Durability.MEMORY;
        exempt(Exemption.STORE_IN_MEMORY);
        mayForgetFromNow();
        if (world.usigs().of(id).durability() == UsigDurability.LOG) {
            world.usigs().set(id, UsigDurability.DURABLE); // There is no log that could hold its counter.
        }
    }

    /** Whether the checkers see what it does. */
    public boolean isWatched() {
        return watched;
    }

    /** Whether it leaves PREPAREs to its rounds unverified, as production does under a light load. */
    boolean defersVotes() {
        return defersVotes;
    }

    /** Whether it runs, and is not being closed. */
    public boolean isUp() {
        return process != null && !process.isClosing();
    }

    public boolean isPaused() {
        return paused;
    }

    /** Where it stands; empty while it is down. */
    public Optional<ProtocolStatus> status() {
        return epoch().map(EpochRun::status);
    }

    /** The last position that it has executed; -1 while it is down. */
    public long executed() {
        return status().map(status -> status.executed().value()).orElse(-1L);
    }

    /** What it would tell an operator, with its health; empty while it is down. */
    public Optional<ReplicaStatus> reportedStatus() {
        return Optional.ofNullable(process).map(running -> running.driver().recentStatus());
    }

    /** What a start would find on its disk now. */
    public Recovered storeContents() {
        try (StoppedStore store = StoppedStore.open(disk.unlockedView())) {
            return store.contents();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** How many records its disk holds. */
    public int storedRecords() {
        return storeContents().records().size();
    }

    /** With how many records its state machine began, after a restart or the end of an epoch. */
    public int inheritedRecords() {
        return inheritedRecords;
    }

    /** How long it was ready to wait for the last new view; zero if there was none. The timeout doubles only then. */
    public Duration viewTimeout() {
        return viewTimeout;
    }

    void waitsForView(Duration timeout) {
        viewTimeout = timeout;
    }

    MachineClock clock() {
        return clock;
    }

    /** Its machine's clock jumps: from now on it is off by {@code offset}. */
    public void setWallClockOffset(Duration offset) {
        clock.setWallClockOffset(offset);
    }

    public Duration wallClockOffset() {
        return clock.wallClockOffset();
    }

    /** How long its timers take, measured by a right clock: 1 for one that is right, 2 for one that is slow. */
    public void setClockRate(double rate) {
        clock.setRate(rate);
        Optional.ofNullable(process).ifPresent(ProcessRun::wake);
    }

    // --- what happens to it

    /** Starts it for the first time; does nothing if it was started before. */
    public void start() {
        if (!started) {
            started = true;
            begin();
        }
    }

    /** From now on it is started with this configuration. */
    public void give(ClusterConfig config) {
        given = config;
    }

    /** The configuration that it is in; empty while it is down. */
    public Optional<ClusterConfig> config() {
        return epoch().map(EpochRun::config);
    }

    /** Starts a process, as often as it takes: the disk may end it before it has begun. */
    private void begin() {
        SimPlatform platform = new SimPlatform(world, this);
        StoreProvider store = world.cores().store(FileStore.on(disk, new FileStoreSettings(durability, SEGMENT_BYTES)));
        while (process == null) {
            try {
                ReplicaLifecycle lifecycle = ReplicaLifecycle.open(platform.setup(given, store, !lived), platform);
                world.coverage().count("store: " + lifecycle.condition());
                lifecycle.findings().forEach(finding -> world.coverage().count("store: " + finding.category()));
                if (lifecycle.membership().config().usig().isPresent()
                        && world.usigs().wasAhead(id)) {
                    world.situations().reached(Situation.COUNTER_AHEAD);
                }
                process = new ProcessRun(world, this, lifecycle, random);
            } catch (PowerFailure e) {
                world.note(Situation.CRASH_WHILE_STARTING, id, "crashes while it starts: " + e.getMessage());
                endDisk(ending());
            } catch (IOException | ConfigException e) {
                refused(e);
                return;
            }
        }
        if (lived && (isNewlyDamaged || !disk.bootId().equals(lastBoot))) {
            show(new Observation.PowerLost(world.now(), id));
        }
        if (hasBeenDown) {
            world.note(SimEvent.Happened.UP, id, "is up");
        }
        lastBoot = disk.bootId();
        isNewlyDamaged = durability == Durability.MEMORY;
        process.start();
    }

    /** Only a disk that fails or was damaged may keep a correct replica from starting. */
    private void refused(Exception cause) {
        world.note("replica cannot start", id, "cannot start: " + cause.getMessage());
        noteDown();
        map.onEnded();
        disk.kill();
        boolean diskFailed = cause instanceof StoreException store && store.reason() == StoreException.Reason.FAILED;
        if (diskFailed) {
            exempt(Exemption.FAILING_DISK);
        } else if (watched && !mayForget) {
            world.violated(Invariant.RESTARTS.violated(id + " cannot start: " + cause.getMessage()));
        }
    }

    /** Its process begins an epoch, after a start or after the epoch before. */
    void entered(Event.Recovered first) {
        inheritedRecords = first.records().size();
        if (first.hasLostStore() && world.usigs().of(id).durability() == UsigDurability.VOLATILE) {
            world.note(Situation.COUNTER_LOST, id, "has lost the counter of its USIG");
            mayForgetFromNow();
        }
        if (watched && first.hasLostStore() && !mayForget) {
            world.violated(Invariant.MEMORY.violated(
                    id + " finds that its store has lost something, though nothing was done to its disk"));
        }
        lived = true;
    }

    /** It is no member of the epoch that follows. */
    void removed() {
        world.note(Situation.REPLICA_REMOVED, id, "is no member of the cluster any more");
        end(Ending.KILLED);
    }

    Outbox outboxIn(ClusterConfig config) {
        return outboxes.apply(config);
    }

    /** Shows the checkers something, if this replica is a correct one. */
    void show(Observation observation) {
        if (watched) {
            health.show(observation);
        }
    }

    /** Counts an exemption, if the checkers watch this replica. */
    void exempt(Exemption exemption) {
        if (watched) {
            world.exempt(exemption);
        }
    }

    /** Counts a situation, if this replica is a correct one. */
    public void reached(Situation situation) {
        if (watched) {
            world.situations().reached(situation);
        }
    }

    /** Stops it in an orderly way, which takes a while. A restart cuts that short. */
    public void close() {
        if (isUp()) {
            process.beginClose();
        }
    }

    /** Its store is closed. The power may still fail afterwards. */
    void closed() {
        world.note("replica is closed", id, "is closed");
        if (watched) {
            world.situations().closed(id);
        }
        end(ending());
    }

    /** Stops it at once, by one of the ways in which that may happen. */
    public void crash() {
        crash(ending());
    }

    /** Stops it at once. */
    public void crash(Ending ending) {
        if (process != null) {
            world.note(CRASH, id, "crashes: " + ending);
            end(ending);
        }
    }

    /** Stops it at once, and its disk loses some of what was not synced. */
    public void losePower() {
        nextEnding = Optional.of(damage.pick(List.of(Ending.POWER_LOST, Ending.TORN)));
        crash();
    }

    /** Stops it at once, by the worst loss of power. */
    public void loseAllUnsynced() {
        if (process != null) {
            world.note(CRASH, id, "crashes, and loses all that it has not synced");
            end(Ending.KILLED);
            disk.loseAllUnsynced();
        }
    }

    /** Lets it end in the middle of something that it does to its disk, after {@code count} others. */
    public void endAtDiskOperation(long count, Ending ending) {
        disk.crashAfter(count);
        nextEnding = Optional.of(ending);
    }

    private void mayForgetFromNow() {
        exempt(Exemption.DAMAGED_STORE);
        mayForget = true;
        isNewlyDamaged = true;
    }

    /** Somebody damaged its disk: it may have forgotten something from now on. */
    public void damaged() {
        mayForgetFromNow();
        map.mayBeDamaged();
    }

    /** Damages what it has stored, while it is down; false if there is nothing. From now on it may have forgotten. */
    public boolean corrupt() {
        damaged();
        return new DiskRot(disk, damage, world.coverage()).strike();
    }

    /** Lets its next write go to a wrong place. From now on it may have forgotten. */
    public void misdirectNextWrite() {
        damaged();
        disk.faults().misdirectNextWrite();
    }

    /** Does something to the disk of the running process, which may end by that. */
    void useDisk(EffectQueue.StoreAction action) {
        process.useDisk(action);
    }

    /** It has ended in the middle of what it did to its disk. */
    void crash(String during) {
        world.note(Situation.CRASH_AT_DISK, id, "crashes during " + during);
        end(ending());
    }

    private void end(Ending ending) {
        if (watched) {
            world.situations().stopped(id);
        }
        noteDown();
        process.kill();
        process = null;
        paused = false;
        backlog.clear();
        endDisk(ending);
    }

    private void noteDown() {
        world.note(SimEvent.Happened.DOWN, id, "is down");
        hasBeenDown = true;
    }

    private Ending ending() {
        Ending ending = nextEnding.orElseGet(() -> damage.pick(List.of(Ending.values())));
        nextEnding = Optional.empty();
        // That the newest write went to a wrong place, and the mark is lost besides, no store notices: see its
        // documentation.
        return disk.faults().takeMisdirected() ? Ending.KILLED : ending;
    }

    private void endDisk(Ending ending) {
        map.onEnded();
        switch (ending) {
            case KILLED -> disk.kill();
            case POWER_LOST -> disk.losePower(false);
            case TORN -> disk.losePower(true);
        }
    }

    /** Starts it again, unless it is up. */
    public void restart(boolean withDisk) {
        if (isUp()) {
            return;
        }
        if (process != null) {
            process.close();
        }
        if (!withDisk) {
            disk.wipe();
            mayForgetFromNow();
        }
        started = true;
        begin();
    }

    /** Stops it for a while, as SIGSTOP does: what arrives meanwhile waits. */
    public void pause() {
        if (process != null) {
            if (!paused) {
                world.note(SimEvent.Happened.PAUSE, id, "pauses");
            }
            pauses++;
            paused = true;
        }
    }

    /** Lets it go on with what has piled up; {@code nanosForEach} is how long it takes for each thing. */
    public void resume(long nanosForEach) {
        if (paused) {
            world.note(SimEvent.Happened.RESUMPTION, id, "resumes");
            if (backlog.size() >= MUCH) {
                world.situations().reached(Situation.LONG_BACKLOG);
            }
        }
        pauses++;
        workOff(pauses, nanosForEach);
    }

    /** One thing after the other; what arrives meanwhile has to wait for its turn. */
    private void workOff(long resumption, long nanosForEach) {
        while (pauses == resumption) {
            paused = false;
            if (backlog.isEmpty()) {
                return;
            }
            backlog.remove().run();
            if (nanosForEach > 0 && process != null && !paused) {
                process.runRound(); // The round that it has asked for would wait behind the whole backlog.
            }
            if (nanosForEach > 0 && !backlog.isEmpty()) {
                paused = true;
                world.scheduler().after(nanosForEach, () -> workOff(resumption, nanosForEach));
                return;
            }
        }
    }

    /** Its service comes to the end of nothing any more, for as long as it lives; its protocol goes on. */
    public void hangService() {
        if (process != null) {
            world.note("service hangs", id, "has a service that hangs");
            process.lanes().hang();
        }
    }

    /** Its service goes on. */
    public void resumeService() {
        if (process != null) {
            world.note("service goes on", id, "has a service that goes on");
            process.lanes().goOn();
        }
    }

    /** Now, or when it resumes. */
    void whenRunning(Runnable step) {
        if (paused) {
            backlog.add(step);
        } else {
            step.run();
        }
    }

    /** It found its own state broken. */
    void halt(String reason, Throwable thrown) {
        show(new Observation.ReplicaHalted(
                world.now(), id, Effect.Halt.Cause.BROKEN_STATE, reason, Optional.of(thrown)));
        stop(reason);
    }

    /** It cannot go on. */
    void stop(String reason) {
        world.note(Situation.REPLICA_STOPPED, id, "stops: " + reason);
        end(Ending.KILLED);
    }

    void noticed(Notice notice) {
        world.coverage().countNotice(notice);
        if (watched) {
            world.noticed(id, notice);
        }
        if (notice instanceof Notice.ReadyToStop) {
            process.closeAfter(0);
        }
    }

    // --- the network

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        if (process == null) {
            world.network().lose(packet, peer, "the receiver is down");
        } else if (paused && backlog.size() >= MAX_BACKLOG) {
            world.network().lose(packet, peer, "the receiver is paused");
        } else {
            inThisEpoch(epoch -> epoch.receive(packet, sentAtNanos));
        }
    }

    @Override
    public void reconnected(Peer other) {
        inThisEpoch(epoch -> epoch.onChannel(other, true));
    }

    @Override
    public void disconnected(Peer other) {
        inThisEpoch(epoch -> epoch.onChannel(other, false));
    }

    private void inThisEpoch(Consumer<EpochRun> step) {
        epoch().ifPresent(current -> inEpoch(current, () -> step.accept(current)));
    }

    /** Now, or when it resumes; but not if its process or that epoch has ended by then. */
    void inEpoch(EpochRun current, Runnable step) {
        whenRunning(() -> epoch().filter(current::equals).ifPresent(same -> step.run()));
    }

    /** What it answers when a machine asks whether its key is a member's; empty while it is down or paused. */
    Optional<Network.KeyRefusal> refusalOf(Peer machine) {
        return process == null || paused ? Optional.empty() : process.keys().refusalOf(machine);
    }

    Optional<EpochRun> epoch() {
        return Optional.ofNullable(process).map(ProcessRun::epoch);
    }
}
