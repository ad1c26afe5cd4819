package dev.quorate.sample.kv.cli.soak;

import dev.quorate.core.storage.DiskUse;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** What a replica's process takes of its machine. Only Linux tells. */
record Footprint(long diskMib, long residentMib, long threads, long openFiles) {
    static final Path PROCESSES = Path.of("/proc");

    /** A later peak may be so much higher than an earlier one, and its slack more. */
    private static final double NOISE = 1.2;

    private static final Footprint SLACK = new Footprint(32, 32, 4, 16);

    static Footprint of(ReplicaProcess replica, Path store) throws IOException {
        Path process = PROCESSES.resolve(Long.toString(replica.pid()));
        List<String> status = Files.readAllLines(process.resolve("status"));
        try (Stream<Path> files = Files.list(process.resolve("fd"))) {
            return new Footprint(
                    DiskUse.of(store).orElseThrow().usedBytes() >> 20,
                    number(status, "VmRSS:") >> 10,
                    number(status, "Threads:"),
                    files.count());
        }
    }

    private static long number(List<String> status, String label) {
        return status.stream()
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }

    /** The most of each kind. */
    static Footprint peak(List<Footprint> all) {
        return new Footprint(
                most(all, Footprint::diskMib),
                most(all, Footprint::residentMib),
                most(all, Footprint::threads),
                most(all, Footprint::openFiles));
    }

    private static long most(List<Footprint> all, ToLongFunction<Footprint> kind) {
        return all.stream().mapToLong(kind).max().orElseThrow();
    }

    boolean hasGrownSince(Footprint earlier) {
        return Stream.<ToLongFunction<Footprint>>of(
                        Footprint::diskMib, Footprint::residentMib, Footprint::threads, Footprint::openFiles)
                .anyMatch(kind -> kind.applyAsLong(this) > NOISE * kind.applyAsLong(earlier) + kind.applyAsLong(SLACK));
    }

    @Override
    public String toString() {
        return "disk " + diskMib + " MiB, resident " + residentMib + " MiB, " + threads + " threads, " + openFiles
                + " open files";
    }
}
