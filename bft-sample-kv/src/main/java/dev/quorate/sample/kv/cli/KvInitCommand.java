package dev.quorate.sample.kv.cli;

import dev.quorate.operator.InitCommand;
import dev.quorate.operator.cli.Text;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.cli.shared.KvProgram;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv init}: a new cluster for the store. Its resource bundle describes options in the store's words. */
@Command(name = "init", resourceBundle = "dev.quorate.sample.kv.cli.init")
final class KvInitCommand extends InitCommand {
    @Option(
            names = "--store-mib",
            paramLabel = "N",
            description =
                    "How much the store may hold, in MiB (default: ${DEFAULT-VALUE}). It cannot be changed later. The"
                            + " entries are on disk, and take space only when they are written.")
    private int storeMib = KvFolder.DEFAULT_STORE_MIB;

    @Override
    protected void requireOwnOptions() {
        requireRange("--store-mib", storeMib, 1, KvFolder.MAX_STORE_MIB);
    }

    @Override
    protected Map<String, String> makeOwnFiles(Path folder) throws IOException {
        new KvFolder(folder).describeNewStore(storeMib);
        return Map.of(KvFolder.STORE_FILE, "the store's quota and form");
    }

    @Override
    protected void explainUse(PrintWriter out, Path folder) {
        out.printf("Then use the store:%n");
        out.printf(
                "  %1$s put %2$s hello world%n  %1$s get %2$s hello%n  %1$s status %2$s%n",
                KvProgram.COMMAND, Text.quote(folder));
    }
}
