package dev.quorate.operator.usig;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The note in the directory of a USIG that was created for a reconfiguration, with a line for each component.
 *
 * @param epoch the cluster's epoch that the reconfiguration begins
 * @param kind the provider and its settings
 */
public record MadeFor(long epoch, String kind, UsigIdentity identity) {
    private static final int MAX_BYTES = 1 << 20;

    public static Path file(Path directory) {
        return directory.resolve("made-for");
    }

    public static String kindOf(UsigChoice choice) {
        return choice.provider() + " " + new TreeMap<>(choice.settings());
    }

    /** Returns empty if the directory has no such note. */
    public static Optional<MadeFor> in(Path directory) throws IOException {
        List<String> lines = Files.exists(file(directory))
                ? TextFiles.read(file(directory), MAX_BYTES).lines().toList()
                : List.of();
        if (lines.size() != 3 || !lines.get(0).matches("[0-9]{1,18}")) {
            return Optional.empty();
        }
        return Optional.of(new MadeFor(
                Long.parseLong(lines.get(0)), lines.get(1), UsigIdentity.decode(Bytes.fromHex(lines.get(2)))));
    }

    public void write(Path directory) throws IOException {
        Files.createDirectories(directory);
        DurableWrite.FOLDER_FILE.replace(
                file(directory), epoch + "\n" + kind + "\n" + identity.encode().toHex() + "\n");
    }

    /** Reverses {@link #kindOf}, unless a setting's value looks like the start of another setting. */
    UsigChoice choice() {
        Map<String, String> settings = new TreeMap<>();
        for (String setting : kind.replaceFirst("^[^{]*\\{(.*)}$", "$1").split(", (?=[^ ,=]+=)", -1)) {
            int equals = setting.indexOf('=');
            if (equals > 0) {
                settings.put(setting.substring(0, equals), setting.substring(equals + 1));
            }
        }
        return new UsigChoice(identity.provider(), settings);
    }
}
