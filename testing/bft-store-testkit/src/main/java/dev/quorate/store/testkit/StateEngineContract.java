package dev.quorate.store.testkit;

import static dev.quorate.store.testkit.Samples.OWNER;
import static dev.quorate.store.testkit.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StateEngine.Change;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreException.Reason;
import dev.quorate.crypto.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The contract of the engine that {@link ReplicaStore#openEngine} returns, as JUnit tests: extend this and implement
 * {@link #place}. The tests of durability run if {@link StoreUnderTest#afterwards} is {@link Condition#INTACT}.
 */
public abstract class StateEngineContract {
    private static final Bytes A = text("a");
    private static final Bytes B = text("b");

    @TempDir
    private Path folder;

    private StoreUnderTest place;
    private ReplicaStore store;
    private StateEngine engine;

    /** Creates a new store location in the given empty directory. */
    protected abstract StoreUnderTest place(Path emptyFolder) throws Exception;

    /** Returns whether {@link StoreUnderTest#kill} also cuts the power, so that writes which were not synced may be lost. */
    protected boolean killLosesPower() {
        return false;
    }

    @BeforeEach
    final void findAPlace() throws Exception {
        place = place(folder);
        open();
    }

    @AfterEach
    final void close() throws StoreException {
        engine.close();
        store.close();
    }

    private void open() throws StoreException {
        store = place.provider().open(OWNER).store();
        engine = store.openEngine();
    }

    private void assumeDurable() {
        assumeTrue(place.afterwards() == Condition.INTACT, "this engine keeps nothing");
    }

    private void restart() throws StoreException {
        assumeDurable();
        close();
        open();
    }

    private void killAndRestart() throws Exception {
        assumeDurable();
        place.kill();
        try {
            engine.close(); // Frees native resources. The place has moved on, so this saves nothing.
        } catch (StoreException e) {
            assertThat(e.reason()).isEqualTo(Reason.FAILED);
        }
        open();
    }

    private void put(Bytes key, String value, boolean sync) throws StoreException {
        engine.write(List.of(Change.put(key, text(value))), sync);
    }

    @Test
    final void changesApplyInTheirOrder() throws Exception {
        engine.write(List.of(), true);
        engine.write(
                List.of(
                        Change.delete(A),
                        Change.put(A, text("1")),
                        Change.put(A, text("2")),
                        Change.put(B, text("3")),
                        Change.delete(B)),
                false);
        assertThat(engine.get(A)).contains(text("2"));
        assertThat(engine.get(B)).isEmpty();
        restart();
        assertThat(engine.get(A)).contains(text("2"));
        assertThat(engine.get(B)).isEmpty();
    }

    @Test
    final void valuesOfEveryLengthComeBack() throws Exception {
        int[] lengths = {0, 1, 127, 128, 4096, 16_383, 16_384, (1 << 20) + (3 << 10)};
        for (int length : lengths) {
            engine.write(List.of(Change.put(slice(45, length), slice(length, 0))), false);
        }
        for (int round = 0; round < 2; round++) {
            for (int length : lengths) {
                assertThat(engine.get(slice(45, length))).contains(slice(length, 0));
            }
            restart();
        }
    }

    /** Random bytes that are part of a longer array. */
    private static Bytes slice(int length, int seed) {
        byte[] bytes = new byte[length + 5];
        new Random(seed).nextBytes(bytes);
        return Bytes.wrap(bytes, 3, length);
    }

    @Test
    final void aSyncedWriteAndAllBeforeItSurvive() throws Exception {
        put(A, "1", false);
        put(B, "2", false);
        engine.write(List.of(Change.delete(B)), false);
        engine.write(List.of(), true);
        killAndRestart();
        assertThat(engine.get(A)).contains(text("1"));
        assertThat(engine.get(B)).isEmpty();
    }

    @Test
    final void unsyncedWritesSurviveWholeAndInOrder() throws Exception {
        int writes = 8;
        for (int i = 0; i < writes; i++) {
            engine.write(List.of(Change.put(text("key " + i), slice(900, i)), Change.put(A, text("" + i))), i == 0);
        }
        killAndRestart();
        int last = engine.get(A).orElseThrow().at(0) - '0';
        assertThat(last).isBetween(killLosesPower() ? 0 : writes - 1, writes - 1);
        for (int i = 0; i < writes; i++) {
            assertThat(engine.get(text("key " + i)))
                    .isEqualTo(i <= last ? Optional.of(slice(900, i)) : Optional.empty());
        }
    }

    @Test
    final void whatIsSetAsideCanOnlyBeSalvaged() throws Exception {
        put(A, "old", false);
        assertThat(engine.salvage(A)).isEmpty();
        engine.setAside();
        put(B, "new", true);
        for (int round = 0; round < 2; round++) {
            assertThat(engine.get(A)).isEmpty();
            assertThat(engine.get(B)).contains(text("new"));
            assertThat(engine.salvage(A)).contains(text("old"));
            assertThat(engine.salvage(B)).isEmpty();
            killAndRestart();
        }
    }

    @Test
    final void settingAsideAgainKeepsTheFirstRecordsAndDeletesThePresentOnes() throws Exception {
        put(A, "first", true);
        engine.setAside();
        put(A, "second", true);
        engine.setAside();
        for (int round = 0; round < 2; round++) {
            assertThat(engine.get(A)).isEmpty();
            assertThat(engine.salvage(A)).contains(text("first"));
            killAndRestart();
        }
    }

    @Test
    final void droppingTheSalvageMakesRoomForTheNext() throws Exception {
        engine.dropSalvage();
        put(A, "first", true);
        engine.setAside();
        put(B, "second", true);
        engine.dropSalvage();
        assertThat(engine.salvage(A)).isEmpty();
        assertThat(engine.get(B)).contains(text("second"));
        engine.setAside();
        assertThat(engine.salvage(B)).contains(text("second"));
        engine.dropSalvage();
        restart();
        assertThat(engine.salvage(B)).isEmpty();
    }

    @Test
    final void startingOverLeavesTheEngineAsItIs() throws Exception {
        put(A, "1", true);
        store.startOver();
        put(B, "2", true);
        restart();
        assertThat(engine.get(A)).contains(text("1"));
        assertThat(engine.get(B)).contains(text("2"));
    }

    @Test
    final void aClosedEngineRefusesWork() throws Exception {
        assumeDurable();
        put(A, "1", true);
        engine.setAside();
        engine.close();
        assertThatThrownBy(() -> engine.get(A)).hasFieldOrPropertyWithValue("reason", Reason.CLOSED);
        assertThatThrownBy(() -> put(A, "2", true)).hasFieldOrPropertyWithValue("reason", Reason.CLOSED);
        assertThatThrownBy(engine::setAside).hasFieldOrPropertyWithValue("reason", Reason.CLOSED);
        assertThatThrownBy(engine::dropSalvage).hasFieldOrPropertyWithValue("reason", Reason.CLOSED);
        assertThat(engine.salvage(A)).isEmpty();
    }

    @Test
    final void anotherThreadMayReadAtAnyTime() throws Exception {
        CountDownLatch reading = new CountDownLatch(1);
        AtomicBoolean done = new AtomicBoolean();
        FutureTask<Void> reader = new FutureTask<>(() -> {
            reading.countDown();
            while (!done.get()) {
                readBoth();
            }
            return null;
        });
        new Thread(reader, "reader of the engine").start();
        try {
            reading.await();
            for (int round = 0; round < 3; round++) {
                put(A, "1", false);
                engine.setAside();
                engine.dropSalvage();
            }
            engine.close();
        } finally {
            done.set(true);
        }
        reader.get();
    }

    private void readBoth() {
        engine.salvage(A).ifPresent(value -> assertThat(value).isEqualTo(text("1")));
        try {
            engine.get(A).ifPresent(value -> assertThat(value).isEqualTo(text("1")));
        } catch (StoreException e) {
            assertThat(e.reason()).isEqualTo(Reason.CLOSED);
        }
    }
}
