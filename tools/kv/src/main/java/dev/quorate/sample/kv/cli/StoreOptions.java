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
            description = "The store's quota in MiB (default: ${DEFAULT-VALUE}). Change it later with"
                    + " 'limits set DIR quotaMib=N'. Entries take disk space only once written.")
    private int storeMib = KvFolder.DEFAULT_STORE_MIB;

    void requireValid() {
        CliException.requireRange("--store-mib", storeMib, 1, KvFolder.MAX_STORE_MIB);
    }

    void write(Path folder) throws IOException {
        new KvFolder(folder).describeNewStore(storeMib);
    }
}
