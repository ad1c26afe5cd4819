package dev.quorate.sample.kv.cli;

import dev.quorate.operator.cli.Text;
import dev.quorate.operator.found.InitCommand;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.cli.shared.KvProgram;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv init}: a new cluster for the store. Its resource bundle describes options in the store's words. */
@Command(name = "init", resourceBundle = "dev.quorate.sample.kv.cli.init")
final class KvInitCommand extends InitCommand {
    @Mixin
    private StoreOptions store;

    @Override
    protected void requireOwnOptions() {
        store.requireValid();
    }

    @Override
    protected List<String> namesOfOwnFiles() {
        return List.of(KvFolder.STORE_FILE);
    }

    @Override
    protected Map<String, String> makeOwnFiles(Path folder) throws IOException {
        store.write(folder);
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
