package dev.quorate.simulator.node;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.observation.Situation;
import java.util.ArrayList;
import java.util.List;

/** The map of one machine across its restarts: how much heap it gets, and what faults have done to it. Idle without a map. */
public final class MapHealth {
    /** From none to more than any run needs. Replicas differ in this, and still have to agree. */
    private static final List<Integer> MEMORY_BYTES = List.of(0, 8 << 10, 64 << 10, 4 << 20);

    private final World world;
    private final SimReplica replica;
    private final Randomness random;
    private final Randomness timing;
    private final SimEngine engine;
    private final MapAudit audit;

    /** What was done to the engine while the process was down. */
    private final List<MapDamage> pending = new ArrayList<>();

    /** That of the last process; null if none had a map. */
    private MapStore store;

    private long salvagedBytes;

    /** @param number tells the machines of a run apart */
    MapHealth(World world, SimReplica replica, long number) {
        this.world = world;
        this.replica = replica;
        this.random = world.seed().stream("map", number);
        this.timing = new Randomness(random.nextLong());
        this.engine = new SimEngine(replica.disk());
        this.audit = new MapAudit(replica, engine);
    }

    /** The store of a process that starts. */
    MapStore open(StateEngine opened) throws StoreException {
        if (store == null && replica.isWatched()) {
            world.check(audit);
        }
        engine.open(opened);
        while (!pending.isEmpty()) {
            pending.remove(0).strike(engine, replica.disk(), random);
        }
        salvagedBytes = 0;
        store = MapStore.open(engine, new MapStore.Memory(random.pick(MEMORY_BYTES), random.pick(MEMORY_BYTES)));
        return store;
    }

    /** The process has ended. */
    void onEnded() {
        engine.forget();
    }

    /** Where the durations of work on the map come from. */
    Randomness timing() {
        return timing;
    }

    /** Damages the engine. If the replica is down, it finds the damage at its next start. */
    public void damage(MapDamage how) {
        world.coverage().count("map: damage " + how);
        mayBeDamaged();
        if (engine.isOpen()) {
            replica.useDisk(() -> how.strike(engine, replica.disk(), random));
        } else {
            pending.add(how);
        }
    }

    /** A fault has hit the disk, so the replica may rightly find its map damaged. */
    void mayBeDamaged() {
        audit.excuseDamage();
    }

    /** Whether the replica runs, and its newest state lacks nodes or it knows of other damage. */
    public boolean needsRepair() {
        return engine.isOpen() && (!store.isUsable() || !audit.isNewestWhole());
    }

    /** The keys of the engine's records, in their order; none while the replica is down. */
    public List<Bytes> keys() {
        return engine.isOpen() ? engine.keys() : List.of();
    }

    /** Whether the running service has a map. */
    boolean exists() {
        return engine.isOpen();
    }

    long writes() {
        return engine.writes();
    }

    /** A job has ended, before which the engine had had so many {@link #writes}. */
    void ifWrittenSince(long writesBefore, Situation reached) {
        if (writes() > writesBefore) {
            replica.reached(reached);
        }
    }

    /** The store is about to get a state. */
    void onKeep(SequenceNumber at, StateImage image) {
        if (!engine.isOpen() || !replica.isWatched()) {
            return;
        }
        audit.keeps(at, image).ifPresent(world::violated);
        long salvaged = store.statistics().salvagedBytes();
        if (salvaged > salvagedBytes) {
            salvagedBytes = salvaged;
            replica.reached(Situation.MAP_SALVAGED);
        }
    }
}
