package dev.quorate.store.testkit;

import static dev.quorate.store.testkit.Samples.OWNER;
import static dev.quorate.store.testkit.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.FileStoreSettings;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StateEngine.Change;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreException.Reason;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.disk.PowerFailure;
import dev.quorate.simulator.disk.SimulatedDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The heap engine's journal under crashes, damage and a failing disk. */
class JournalFaultsTest {
    private static final String JOURNAL = "map-journal";
    private static final int BLOCK = 4096;
    private static final List<Bytes> KEYS =
            IntStream.range(0, 6).mapToObj(i -> text("key " + i)).toList();

    private static StateEngine open(SimulatedDisk disk) throws StoreException {
        return FileStore.on(disk, SimulatedPlace.small(Durability.SYNC))
                .open(OWNER)
                .store()
                .openEngine();
    }

    private static Map<Bytes, Bytes> records(StateEngine engine) throws StoreException {
        Map<Bytes, Bytes> records = new TreeMap<>();
        for (Bytes key : KEYS) {
            engine.get(key).ifPresent(value -> records.put(key, value));
        }
        return records;
    }

    private static Map<Bytes, Bytes> salvaged(StateEngine engine) {
        Map<Bytes, Bytes> records = new TreeMap<>();
        KEYS.forEach(key -> engine.salvage(key).ifPresent(value -> records.put(key, value)));
        return records;
    }

    /** Random writes, and the states that a crash may leave. */
    private static final class Writer {
        private final Random random;
        /** From the last synced state to the one that is being written. */
        private final List<Map<Bytes, Bytes>> states = new ArrayList<>(List.of(Map.of()));

        private Map<Bytes, Bytes> returned = Map.of();

        Writer(long seed) {
            random = new Random(seed);
        }

        Map<Bytes, Bytes> newest() {
            return states.get(states.size() - 1);
        }

        void write(StateEngine engine, int times) throws StoreException {
            for (int i = 0; i < times; i++) {
                Map<Bytes, Bytes> next = new TreeMap<>(newest());
                List<Change> changes = List.of(change(next), change(next), change(next));
                boolean sync = random.nextInt(3) == 0;
                states.add(next);
                engine.write(changes, sync);
                returned = next;
                if (sync) {
                    states.subList(0, states.size() - 1).clear();
                }
            }
        }

        private Change change(Map<Bytes, Bytes> state) {
            Bytes key = KEYS.get(random.nextInt(KEYS.size()));
            if (random.nextInt(4) == 0) {
                state.remove(key);
                return Change.delete(key);
            }
            byte[] value = new byte[random.nextInt(2500)];
            random.nextBytes(value);
            state.put(key, Bytes.wrap(value));
            return Change.put(key, Bytes.wrap(value));
        }

        /** Checks a restarted engine, and continues from its state. */
        void recover(StateEngine engine) throws StoreException {
            Map<Bytes, Bytes> found = records(engine);
            assertThat(states).contains(found);
            assertThat(salvaged(engine)).as("a crash is not damage").isEmpty();
            states.clear();
            states.add(found);
            returned = found;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrashAtAnyOperationLeavesAPrefixOfTheWrites(boolean losingPower) throws Exception {
        crashEverywhere(1, losingPower);
    }

    @Test
    @Tag("long")
    void aCrashLeavesAPrefixInManyHistories() throws Exception {
        for (long seed = 2; seed < 100; seed++) {
            crashEverywhere(seed, seed % 4 != 0);
        }
    }

    private static void crashEverywhere(long seed, boolean losingPower) throws Exception {
        boolean crashed = true;
        for (int at = 0; crashed; at++) {
            SimulatedDisk disk = new SimulatedDisk(seed * 1000 + at);
            Writer writer = new Writer(seed);
            StateEngine engine = open(disk);
            disk.crashAfter(at);
            try {
                writer.write(engine, 20);
                engine.close();
            } catch (PowerFailure e) {
                assertThat(disk.hasCrashed()).isTrue();
            }
            crashed = disk.hasCrashed();
            if (losingPower) {
                disk.losePower(true);
                crashWhileOpening(disk, at % 9);
                engine = open(disk);
            } else {
                disk.kill();
                engine = open(disk);
                assertThat(records(engine)).isIn(writer.returned, writer.newest());
            }
            writer.recover(engine);
            writer.write(engine, 3);
            disk.losePower(true);
            writer.recover(open(disk));
        }
    }

    private static void crashWhileOpening(SimulatedDisk disk, int at) throws StoreException {
        var store = FileStore.on(disk, SimulatedPlace.small(Durability.SYNC))
                .open(OWNER)
                .store();
        disk.crashAfter(at);
        try {
            store.openEngine();
        } catch (PowerFailure e) {
            assertThat(disk.hasCrashed()).isTrue();
        }
        disk.losePower(true);
    }

    @Test
    void aCrashWhileSettingAsideLeavesTheRecordsInOnePlace() throws Exception {
        boolean crashed = true;
        for (int at = 0; crashed; at++) {
            SimulatedDisk disk = new SimulatedDisk(at);
            StateEngine engine = open(disk);
            Map<Bytes, Bytes> all = fill(engine);
            disk.crashAfter(at);
            try {
                engine.setAside();
                crashed = false;
            } catch (PowerFailure e) {
                assertThat(disk.hasCrashed()).isTrue();
            }
            disk.losePower(true);
            engine = open(disk);
            assertThat(List.of(records(engine), salvaged(engine))).containsExactlyInAnyOrder(all, Map.of());
            assertThat(crashed || records(engine).isEmpty()).isTrue();
        }
    }

    /** Writes each key once, in two synced writes. */
    private static Map<Bytes, Bytes> fill(StateEngine engine) throws StoreException {
        for (List<Bytes> half : List.of(KEYS.subList(0, 3), KEYS.subList(3, 6))) {
            engine.write(half.stream().map(key -> Change.put(key, key)).toList(), true);
        }
        return records(engine);
    }

    @Test
    void aFlippedBitIsHarmlessOrCostsOneRecord() throws Exception {
        // Beyond the first 160 bytes of a block, there is only padding and the heads' checksums.
        flip(IntStream.range(0, 4 * BLOCK).filter(at -> at % BLOCK < 160 || at % BLOCK >= BLOCK - 4));
    }

    @Test
    @Tag("long")
    void aFlippedBitIsHarmlessOrCostsOneRecordAtEveryPlace() throws Exception {
        flip(IntStream.range(0, 4 * BLOCK));
    }

    private static void flip(IntStream places) throws Exception {
        int noticed = 0;
        for (int at : places.toArray()) {
            SimulatedDisk disk = new SimulatedDisk(1);
            Map<Bytes, Bytes> all = fill(open(disk));
            disk.kill();
            assertThat(disk.read(JOURNAL)).hasSize(4 * BLOCK);
            disk.flip(JOURNAL, at, 1 << at % 8);
            StateEngine engine = open(disk);
            if (!records(engine).equals(all)) {
                noticed++;
                assertThat(records(engine)).as("byte %d", at).isEmpty();
                assertThat(salvaged(engine)).as("byte %d", at).hasSize(all.size() - 1);
                assertThat(all).containsAllEntriesOf(salvaged(engine));
            }
        }
        assertThat(noticed).as("the header, key and value of each record").isEqualTo(KEYS.size() * (32 + 5 + 5));
    }

    @Test
    void aJournalThatLostItsEndIsSetAside() throws Exception {
        SimulatedDisk disk = new SimulatedDisk(1);
        fill(open(disk));
        disk.kill();
        disk.overwrite(JOURNAL, Arrays.copyOf(disk.read(JOURNAL), 3 * BLOCK));
        StateEngine engine = open(disk);
        assertThat(records(engine)).isEmpty();
        assertThat(salvaged(engine)).containsOnlyKeys(KEYS.subList(0, 3));
    }

    @Test
    void everyRecordIsSalvagedFromAJournalWithoutAHead() throws Exception {
        SimulatedDisk disk = new SimulatedDisk(1);
        Map<Bytes, Bytes> all = fill(open(disk));
        disk.kill();
        disk.flip(JOURNAL, 0, 1);
        disk.flip(JOURNAL, BLOCK, 1);
        StateEngine engine = open(disk);
        assertThat(records(engine)).isEmpty();
        assertThat(salvaged(engine)).isEqualTo(all);
    }

    @Test
    void aFullDiskOrAFailedSyncStopsTheEngineAndLosesNothing() throws Exception {
        for (int step = 0; step < 24; step++) {
            SimulatedDisk disk = new SimulatedDisk(step);
            StateEngine engine = open(disk);
            Writer writer = new Writer(step);
            if (step % 2 == 0) {
                disk.faults().setCapacity(disk.used() + step * 1000L);
            } else {
                disk.faults().failSyncsAfter(step / 2);
            }
            assertThatThrownBy(() -> writer.write(engine, 1000))
                    .hasFieldOrPropertyWithValue("reason", Reason.FAILED)
                    .hasMessageContaining("has free space");
            disk.faults().setCapacity(Long.MAX_VALUE);
            disk.faults().failSyncsAfter(Long.MAX_VALUE);
            assertThatThrownBy(() -> engine.write(List.of(), true))
                    .hasFieldOrPropertyWithValue("reason", Reason.FAILED);
            engine.close();
            disk.kill();
            StateEngine restarted = open(disk);
            writer.recover(restarted);
            writer.write(restarted, 3);
            disk.losePower(true);
            writer.recover(open(disk));
        }
    }

    @Test
    void garbageIsBoundedAndTheFileFollowsFromTheWrites() throws Exception {
        List<byte[]> files = new ArrayList<>();
        for (int run = 0; run < 2; run++) {
            SimulatedDisk disk = new SimulatedDisk(7);
            new Writer(7).write(open(disk), 200);
            files.add(disk.read(JOURNAL));
        }
        assertThat(files.get(0))
                .isEqualTo(files.get(1))
                .hasSizeLessThan(2 * KEYS.size() * 2600 + FileStoreSettings.MIN_SEGMENT_BYTES);
    }
}
