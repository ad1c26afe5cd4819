package dev.quorate.sample.kv.cli;

import dev.quorate.operator.cli.CliException;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The settings of a new cluster's store. */
final class StoreOptions {
    @Option(
            names = "--store-mib",
            paramLabel = "N",
            description =
                    "How much the store may hold, in MiB (default: ${DEFAULT-VALUE}). 'limits set DIR quotaMib=N' changes it later. The"
                            + " entries are on disk, and take space only when they are written.")
    private int storeMib = KvFolder.DEFAULT_STORE_MIB;

    void requireValid() {
        CliException.requireRange("--store-mib", storeMib, 1, KvFolder.MAX_STORE_MIB);
    }

    void write(Path folder) throws IOException {
        new KvFolder(folder).describeNewStore(storeMib);
    }
}
