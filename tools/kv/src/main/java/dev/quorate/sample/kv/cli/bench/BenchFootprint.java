package dev.quorate.sample.kv.cli.bench;

import dev.quorate.core.ReplicaId;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import java.io.File;
import java.util.Arrays;

/**
 * The memory and the disk space of one local replica.
 *
 * @param peakResidentMib the most memory that its process has used; not a number where the system does not tell
 * @param storeMib the size of the files in its store
 */
record BenchFootprint(double peakResidentMib, double storeMib) {
    private static final double MIB = 1 << 20;

    static BenchFootprint of(LocalCluster cluster, ReplicaId id) {
        return new BenchFootprint(
                cluster.replica(id).peakResidentBytes().stream()
                        .mapToDouble(bytes -> bytes / MIB)
                        .findAny()
                        .orElse(Double.NaN),
                bytes(cluster.folder().files().storeDirectory(id.value()).toFile()) / MIB);
    }

    /** Unlike {@code Files.walk}, this does not fail if the replica deletes a file meanwhile. */
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(BenchFootprint::bytes).sum();
    }
}
