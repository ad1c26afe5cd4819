package dev.quorate.sample.kv.cli.shared;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicatedService;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Text;
import dev.quorate.sample.kv.format.KvLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What operators' commands have to know of {@code kv}. */
public class KvProgram implements Program {
    /** How the user started this, for hints that can be copied; the script {@code kv} says it. */
    public static final String COMMAND = System.getenv().getOrDefault("KV_COMMAND", "kv");

    static final Program INSTANCE = new KvProgram();

    @Override
    public String startedAs() {
        return COMMAND;
    }

    @Override
    public void requireSuitable(ClusterConfig cluster) {
        KvLimits.requireRoom(cluster);
    }

    @Override
    public Optional<String> startCommand(Path folder, int replica) {
        return Optional.of(COMMAND + " replica " + Text.quote(folder) + " " + replica);
    }

    @Override
    public String joinCommand() {
        return COMMAND + " replica";
    }

    @Override
    public Optional<ReplicatedService> service(Path folder) throws IOException {
        return Optional.of(new KvFolder(folder).store());
    }

    @Override
    public List<String> settingsFiles() {
        return List.of(KvFolder.STORE_FILE);
    }

    /** The script {@code kv} can tell. */
    @Override
    public boolean isOnTerminal() {
        return "true".equals(System.getenv("KV_TERMINAL"));
    }
}
