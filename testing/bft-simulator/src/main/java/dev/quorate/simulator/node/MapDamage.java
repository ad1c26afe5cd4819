package dev.quorate.simulator.node;

import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.disk.SimulatedDisk;
import dev.quorate.simulator.kernel.Randomness;
import java.util.List;

/** What may happen to the engine of a replica's map. */
public enum MapDamage {
    /** A bit changes in a few records. */
    FLIPPED_RECORDS,

    /** A few records disappear. */
    LOST_RECORDS,

    /** A run of records with neighboring keys disappears, as with a whole file. */
    LOST_RANGE,

    /** All records disappear, while the rest of the store stays. */
    LOST_ENGINE,

    /** The engine itself reports corrupt files. */
    CORRUPT_FILES,

    /** A byte of the journal changes, which shows only at the next start. */
    FLIPPED_JOURNAL;

    private static final String JOURNAL = "map-journal";
    private static final int FEW = 3;

    /** The damage that a fault's strength stands for. */
    public static MapDamage ofStrength(int strength) {
        return List.of(values()).get(strength - 1);
    }

    public int strength() {
        return 1 + List.of(values()).indexOf(this);
    }

    /** Does this damage. */
    void strike(SimEngine engine, SimulatedDisk disk, Randomness random) throws StoreException {
        List<Bytes> keys = engine.keys();
        if (keys.isEmpty()) {
            return;
        }
        List<Bytes> few = random.shuffled(keys).subList(0, Math.min(keys.size(), random.between(1, FEW)));
        int from = random.below(keys.size());
        switch (this) {
            case FLIPPED_RECORDS ->
                engine.tamper(few.stream()
                        .map(key -> StateEngine.Change.put(
                                key, flipped(engine.peek(key).orElseThrow(), random)))
                        .toList());
            case LOST_RECORDS -> lose(few, engine);
            case LOST_RANGE -> lose(keys.subList(from, random.between(from + 1, keys.size())), engine);
            case LOST_ENGINE -> lose(keys, engine);
            case CORRUPT_FILES -> engine.corrupt();
            case FLIPPED_JOURNAL -> {
                if (disk.names().contains(JOURNAL)) {
                    disk.flip(JOURNAL, random.below(disk.read(JOURNAL).length), random.between(1, 255));
                }
            }
        }
    }

    private static void lose(List<Bytes> keys, SimEngine engine) throws StoreException {
        engine.tamper(keys.stream().map(StateEngine.Change::delete).toList());
    }

    private static Bytes flipped(Bytes record, Randomness random) {
        byte[] bytes = record.toArray();
        bytes[random.below(bytes.length)] ^= (byte) (1 << random.below(Byte.SIZE));
        return Bytes.wrap(bytes);
    }
}
