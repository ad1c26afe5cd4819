package dev.quorate.sample.kv.cli.bench;

import static dev.quorate.operator.cli.CliException.requireRange;

import dev.quorate.operator.cli.CliException;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.format.KvLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code kv bench} that measure a large state. */
final class BenchStateOptions {
    private static final int MAX_MIB = 100 << 10;
    private static final int MAX_WRITE_BYTES = 8 << 10;
    private static final int MIN_ENTRY_BYTES = 32;
    private static final int DEFAULT_ENTRY_BYTES = 16 << 10;
    private static final int MIN_HEAP_MIB = 64;
    private static final int MAX_HEAP_MIB = 1 << 20;

    @Option(
            names = "--state",
            paramLabel = "MIB",
            description =
                    "With --local. Fill the store with this many MiB first, and have each request put its --request"
                            + " bytes at a random place in it. Each replica keeps a copy in the temporary directory.")
    private Integer mib;

    @Option(
            names = "--entry",
            paramLabel = "B",
            description =
                    "With --state. Bytes in each value that fills the store (default: " + DEFAULT_ENTRY_BYTES + ").")
    private Integer entryBytes;

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            description =
                    "With --state. Run a YCSB workload instead of puts. a: half reads, half updates. b: 95%% reads."
                            + " c: only reads. e: 95%% range reads of up to 100 entries, 5%% inserts. Values have --entry bytes.")
    private BenchMix mix;

    @Option(
            names = "--keys",
            paramLabel = "NAME",
            description = "With --state. How requests choose their entries: uniform (default) or zipfian.")
    private BenchKeys keys;

    @Option(
            names = "--scanner",
            description =
                    "With --state. Add a client that continuously reads the largest ranges. Only its failures are reported.")
    private boolean scans;

    @Option(names = "--heap", paramLabel = "MIB", description = "With --local. Limit the heap of each replica.")
    private Integer heapMib;

    @Option(
            names = "--recovery",
            description = "With --local. Afterwards, kill a replica and measure its restart."
                    + " Then delete its store, and measure how long it takes to catch up under the same load.")
    private boolean recovery;

    /** Throws if these options are out of range, or do not go with the others. */
    void check(boolean local, int requestBytes, int replyBytes) {
        if (!local && (heapMib != null || recovery)) {
            throw CliException.mistake("--heap and --recovery require --local");
        }
        if (heapMib != null) {
            requireRange("--heap", heapMib, MIN_HEAP_MIB, MAX_HEAP_MIB);
        }
        if (mib == null) {
            if (entryBytes != null) {
                throw CliException.mistake("--entry requires --state");
            } else if (mix != null || keys != null || scans) {
                throw CliException.mistake("--workload, --keys and --scanner each require --state");
            }
            return;
        }
        requireRange("--state", mib, 1, MAX_MIB);
        if (entryBytes != null) {
            requireRange("--entry", entryBytes, MIN_ENTRY_BYTES, KvLimits.MAX_VALUE_BYTES);
        }
        if (!local) {
            throw CliException.mistake("--state requires --local: it fills the store with test data");
        }
        if (mix != null && requestBytes > 0) {
            throw CliException.mistake("--workload writes values of --entry bytes, so leave out --request");
        }
        if (replyBytes > 0 || requestBytes > MAX_WRITE_BYTES) {
            throw CliException.mistake(
                    "--state requires a --request of up to " + MAX_WRITE_BYTES + " bytes, and no --reply");
        }
    }

    Optional<BenchState> state() {
        return Optional.ofNullable(mib)
                .map(size -> new BenchState(
                        size,
                        entryBytes == null ? DEFAULT_ENTRY_BYTES : entryBytes,
                        Optional.ofNullable(mix),
                        keys == null ? BenchKeys.UNIFORM : keys,
                        scans));
    }

    /** How many clients it needs beside those that are measured. */
    int extraClients() {
        return scans ? 1 : 0;
    }

    boolean measuresRecovery() {
        return recovery;
    }

    List<String> javaOptions() {
        List<String> options = new ArrayList<>(ReplicaProcess.FULL_SPEED);
        if (heapMib != null) {
            options.add("-Xmx" + heapMib + "m");
        }
        return options;
    }
}
