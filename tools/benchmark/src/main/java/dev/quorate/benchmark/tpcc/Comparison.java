package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.compare.Quiet;
import dev.quorate.benchmark.compare.Servers;
import dev.quorate.operator.cli.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Loads one or two databases in turns. No turn begins until the disk writes that the last one caused have ended. */
final class Comparison implements AutoCloseable {
    private static final int WRITTEN_FIELD = 6;
    private static final int SECTOR_BYTES = 512;

    interface Load {
        /** Returns the latencies in nanoseconds. */
        Histogram run(Terminals terminals) throws InterruptedException;
    }

    private record Side(Database database, Terminals terminals) {
        Servers servers() {
            return database.servers();
        }
    }

    private final List<Side> sides;
    private final Scale scale;
    private final int rounds;
    private final Progress progress;
    private boolean hasSettled;

    Comparison(List<Database> databases, Scale scale, int terminals, int rounds, Progress progress) {
        this.sides = databases.stream()
                .map(database -> new Side(database, new Terminals(database.calls(), scale, terminals)))
                .toList();
        this.scale = scale;
        this.rounds = rounds;
        this.progress = progress;
    }

    /** Returns the lines of the table. */
    List<String> measure(String name, Load warmup, Load turn) throws IOException, InterruptedException {
        hasSettled = true;
        for (Side side : sides) {
            progress.say(name + ": warming up " + side.servers().name());
            warmup.run(side.terminals());
        }
        for (Side side : sides) {
            side.servers().checkpoint();
        }
        settle();
        List<Tally> tallies = new ArrayList<>();
        for (Side side : sides) {
            tallies.add(new Tally(side.servers()));
        }
        for (int round = 1; round <= rounds; round++) {
            progress.say(name + ": round " + round + " of " + rounds);
            for (int place = 0; place < sides.size(); place++) {
                int index = (round + place) % sides.size();
                takeTurn(sides.get(index), turn, tallies.get(index), round == rounds);
            }
            for (Tally tally : tallies) {
                tally.endRound();
            }
        }
        List<String> lines = Tally.table(name, tallies);
        if (!hasSettled) {
            lines.add(
                    name + ": a turn began although the servers were still writing after " + Quiet.MAX_SECONDS + " s");
        }
        return lines;
    }

    private void takeTurn(Side side, Load load, Tally tally, boolean isLast) throws IOException, InterruptedException {
        long before = syncDisks();
        long began = System.nanoTime();
        Histogram latencies = load.run(side.terminals());
        tally.add(latencies, System.nanoTime() - began);
        if (isLast) {
            side.servers().checkpoint();
        }
        settle();
        tally.addWrites(syncDisks() - before);
    }

    /**
     * Returns the bytes that this machine's disks have written. A process's own counter would not do, because Linux charges it for a
     * whole folio of the page cache, up to 2 MiB, whenever it changes one. For PostgreSQL's log, that is ten times too much.
     */
    private static long syncDisks() throws IOException, InterruptedException {
        new ProcessBuilder("sync", "--file-system", System.getProperty("java.io.tmpdir"))
                .start()
                .waitFor();
        long sectors = 0;
        try (Stream<Path> devices = Files.list(Path.of("/sys/block"))) {
            for (Path disk : devices.filter(device -> Files.exists(device.resolve("device")))
                    .toList()) {
                sectors += Long.parseLong(
                        Files.readString(disk.resolve("stat")).strip().split(" +", -1)[WRITTEN_FIELD]);
            }
        }
        return sectors * SECTOR_BYTES;
    }

    private void settle() throws IOException, InterruptedException {
        hasSettled &= Quiet.LASTING.await(sides.stream().map(Side::servers).toList());
    }

    void requireConsistency() {
        for (Side side : sides) {
            Database database = side.database();
            progress.say(
                    "checking the consistency conditions in " + side.servers().name());
            Consistency.require(
                    side.servers().name(),
                    database.tables(),
                    scale.initialOrders() + side.terminals().placedOrders());
        }
    }

    @Override
    public void close() {
        sides.forEach(side -> side.terminals().close());
    }
}
