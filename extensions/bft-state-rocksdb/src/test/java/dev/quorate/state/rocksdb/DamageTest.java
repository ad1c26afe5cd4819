package dev.quorate.state.rocksdb;

import static dev.quorate.store.testkit.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StateEngine.Change;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreException.Reason;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Damage to a database that has a third of its records in each of two tables, and a third in its WAL. */
class DamageTest {
    private static final int THIRD = 100;
    private static final int ALL = 3 * THIRD;
    private static final int BATCH = 10;

    @TempDir
    private static Path original;

    @TempDir
    private Path folder;

    private Path current;
    private StateEngine engine;

    private static Bytes key(int number) {
        return text("key " + (1000 + number));
    }

    private static Bytes value(int number) {
        byte[] value = new byte[2000];
        new Random(number).nextBytes(value);
        return Bytes.wrap(value);
    }

    private static void write(StateEngine engine, int from, int to, boolean sync) throws StoreException {
        for (int first = from; first < to; first += BATCH) {
            List<Change> batch = IntStream.range(first, first + BATCH)
                    .mapToObj(number -> Change.put(key(number), value(number)))
                    .toList();
            engine.write(batch, sync && first + BATCH == to);
        }
    }

    @BeforeAll
    static void fill() throws IOException {
        new RocksProvider().load();
        for (int from = 0; from < ALL; from += THIRD) {
            try (StateEngine engine = RocksEngine.open(original)) { // Each start turns the WAL into a table.
                write(engine, from, from + THIRD, true);
            }
        }
    }

    @BeforeEach
    void copy() throws IOException {
        current = folder.resolve("map/current");
        Place.copy(original, current.getParent());
    }

    @AfterEach
    void close() throws StoreException {
        if (engine != null) {
            engine.close();
        }
    }

    private void open() throws StoreException {
        close();
        engine = RocksEngine.open(current.getParent());
    }

    /** The newest file whose name contains {@code part}. */
    private Path file(String part) throws IOException {
        return Directories.list(current, "").stream()
                .filter(file -> file.getFileName().toString().contains(part))
                .findFirst()
                .orElseThrow();
    }

    private static void change(Path file, UnaryOperator<byte[]> how) throws IOException {
        Files.write(file, how.apply(Files.readAllBytes(file)));
    }

    private static void flip(Path file, double where) throws IOException {
        change(file, bytes -> {
            bytes[(int) (where * bytes.length)] ^= 0x10;
            return bytes;
        });
    }

    private int readable(int count) throws StoreException {
        int found = 0;
        for (int number = 0; number < count; number++) {
            found += engine.get(key(number)).equals(Optional.of(value(number))) ? 1 : 0;
        }
        return found;
    }

    /** Does what a replica does, and returns how many records it can salvage. The damage must not go unnoticed. */
    private long noticeAndSalvage() throws StoreException {
        try {
            assertThat(readable(ALL))
                    .as("records in an engine that reports no damage")
                    .isZero();
        } catch (StoreException e) {
            assertThat(e.reason()).as(e.getMessage()).isEqualTo(Reason.DAMAGED);
            engine.setAside();
        }
        long salvaged = salvageable();
        write(engine, 0, BATCH, true);
        open();
        assertThat(readable(ALL)).isEqualTo(BATCH);
        assertThat(salvageable()).as("after a restart").isEqualTo(salvaged);
        return salvaged;
    }

    private long salvageable() {
        return IntStream.range(0, ALL)
                .filter(number -> engine.salvage(key(number)).equals(Optional.of(value(number))))
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", "MANIFEST", ".sst", ".log"})
    void aMissingFileCostsOnlyItsOwnRecords(String name) throws Exception {
        Files.delete(file(name));
        open();
        assertThat(noticeAndSalvage()).isEqualTo(name.startsWith(".") ? ALL - THIRD : ALL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", "MANIFEST", ".sst", ".log"})
    void aFlippedBitCostsOnlyTheRecordsNearIt(String name) throws Exception {
        flip(file(name), 0.3);
        open();
        assertThat(noticeAndSalvage()).isGreaterThanOrEqualTo(name.startsWith(".") ? ALL - 3 * BATCH : ALL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"MANIFEST", ".sst", ".log"})
    void aFileThatLostItsEndIsNoticed(String name) throws Exception {
        change(file(name), bytes -> Arrays.copyOf(bytes, bytes.length / 2));
        open();
        assertThat(noticeAndSalvage()).isGreaterThanOrEqualTo(ALL - THIRD);
    }

    /** The end of a table holds its filter, index, properties and footer. */
    @Test
    @Tag("long")
    void aFlipAtTheEndOfATableIsHarmlessOrDamage() throws Exception {
        for (int fromEnd = 1; fromEnd < 3000; fromEnd += fromEnd < 60 ? 1 : 61) {
            close();
            Scratch.deleteTree(current.getParent());
            copy();
            flip(file(".sst"), 1 - (fromEnd - 0.5) / Files.size(file(".sst")));
            open();
            try {
                assertThat(readable(ALL)).isIn(0, ALL);
            } catch (StoreException e) {
                assertThat(e.reason()).as(e.getMessage()).isEqualTo(Reason.DAMAGED);
            }
            engine.setAside();
            assertThat(salvageable()).isGreaterThanOrEqualTo(ALL - THIRD);
        }
    }

    @Test
    void zerosInTheMiddleOfTheWalAreNoticed() throws Exception {
        change(file(".log"), bytes -> {
            Arrays.fill(bytes, 64 << 10, 96 << 10, (byte) 0);
            return bytes;
        });
        open();
        assertThat(noticeAndSalvage()).isBetween(ALL - 3L * BATCH, ALL - 1L);
    }

    @Test
    void garbledWritesThatWereNotSyncedAreCutOff() throws Exception {
        open();
        write(engine, ALL, ALL + BATCH, true);
        write(engine, ALL + BATCH, ALL + 5 * BATCH, false);
        close();
        flip(file(".log"), 0.5);
        open();
        assertThat(readable(ALL + 2 * BATCH)).isEqualTo(ALL + 2 * BATCH);
        assertThat(readable(ALL + 5 * BATCH)).isEqualTo(ALL + 2 * BATCH);
        assertThat(salvageable()).isZero();
    }

    @Test
    void corruptionThatACompactionFindsIsReportedByAWrite() throws Exception {
        flip(file(".sst"), 0.3);
        // Enough overlapping tables start a compaction, and each start makes one table.
        for (int tables = 3; tables < Tuning.LEVEL_0_FILES; tables++) {
            open();
            engine.write(List.of(Change.put(key(0), value(0)), Change.delete(key(ALL))), false);
        }
        open();
        Patience.eventually()
                .untilAsserted(() -> assertThatThrownBy(() -> engine.write(List.of(Change.delete(key(ALL))), false))
                        .hasFieldOrPropertyWithValue("reason", Reason.DAMAGED));
        engine.setAside();
        assertThat(noticeAndSalvage()).isGreaterThanOrEqualTo(ALL - BATCH);
    }

    @Test
    void theLanguageOfAnErrorDecidesNothing() throws Exception {
        Files.delete(file("MANIFEST"));
        Status missing = assertThrows(RocksDBException.class, () -> RocksDB.openReadOnly(current.toString()))
                .getStatus();
        Path notAFolder = file(".sst").resolve("No such file or directory");
        RocksDBException other = assertThrows(RocksDBException.class, () -> RocksDB.open(notAFolder.toString()));

        assertThat(Database.isDamage(new RocksDBException(
                        new Status(missing.getCode(), missing.getSubCode(), "Datei nicht gefunden"))))
                .isTrue();
        assertThat(Database.isDamage(other)).isFalse();
    }

    @Test
    void aCreationThatEndedBeforeItsFirstWalIsNoDamage() throws Exception {
        Scratch.deleteTree(current);
        open();
        close();
        Files.delete(file(".log"));

        open();
        write(engine, 0, BATCH, true);

        assertThat(readable(BATCH)).isEqualTo(BATCH);
        assertThat(current.resolveSibling("old")).doesNotExist();
    }

    /** The power fails just after a second WAL has begun. The first one ends at a record's border, or within the next record. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    void aWalThatLostItsUnsyncedEndTakesTheNextWalWithIt(int tornBytes) throws Exception {
        open();
        write(engine, ALL, ALL + BATCH, true);
        Path afterLoss = Files.createDirectory(folder.resolve("after")).resolve("current");
        Place.copy(current, afterLoss);
        Path firstWal = file(".log");
        int syncedBytes = (int) Files.size(firstWal);
        write(engine, ALL + BATCH, ALL + 2 * BATCH, false);
        Files.write(
                afterLoss.resolve(firstWal.getFileName()),
                Arrays.copyOf(Files.readAllBytes(firstWal), syncedBytes + tornBytes));
        while (file(".log").equals(firstWal)) {
            engine.write(List.of(Change.put(text("later"), Bytes.wrap(new byte[4 << 20]))), false);
        }
        Files.copy(file(".log"), afterLoss.resolve(file(".log").getFileName()));
        current = afterLoss;

        for (int start = 0; start < 2; start++) {
            open();
            assertThat(readable(ALL + 2 * BATCH)).isEqualTo(ALL + BATCH);
            assertThat(engine.get(text("later")).isPresent()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aManifestWhoseTablesAndWalAreAllGoneIsDamage(boolean keepsMark) throws Exception {
        for (String kind : List.of(Directories.TABLE, Directories.WAL)) {
            for (Path lost : Directories.list(current, kind)) {
                Files.delete(lost);
            }
        }
        if (!keepsMark) {
            Files.delete(current.resolve("SYNCED"));
        }

        open();

        assertThat(current.resolveSibling("old")).exists();
    }
}
