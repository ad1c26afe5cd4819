package dev.quorate.sample.kv.cli;

import dev.quorate.operator.found.FoundCommand;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv found}: a new cluster for the store, from its parties' cards. */
@Command(name = "found", resourceBundle = "dev.quorate.sample.kv.cli.init")
final class KvFoundCommand extends FoundCommand {
    @Mixin
    private StoreOptions store;

    @Override
    protected void requireOwnOptions() {
        store.requireValid();
    }

    @Override
    protected void makeOwnFiles(Path folder) throws IOException {
        store.write(folder);
    }
}
