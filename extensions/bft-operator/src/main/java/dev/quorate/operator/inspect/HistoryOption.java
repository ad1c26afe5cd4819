package dev.quorate.operator.inspect;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/** {@code --history}, for the commands that check receipts. */
final class HistoryOption {
    @Option(
            names = "--history",
            paramLabel = "HISTORY",
            description = "A copy of any replica's 'history' directory, which links your"
                    + " cluster.yaml to the keys of later epochs. Its recovery decisions apply, too.")
    private Path directory;

    /** Verifies the history from a trusted cluster.yaml, or a trusted directory. */
    ClusterHistory load(Path cluster) throws IOException {
        ClusterHistory trusted = Files.isDirectory(cluster)
                ? ClusterHistory.of(new ClusterFolder(cluster))
                : ClusterHistory.of(ClusterConfig.load(cluster));
        if (directory == null) {
            return trusted;
        } else if (!Files.isDirectory(directory)) {
            throw CliException.mistake("--history: " + Text.quote(directory)
                    + " is not a directory. A cluster that has never left its first epoch needs no history");
        }
        try {
            return trusted.following(directory);
        } catch (InvalidProofException e) {
            throw CliException.mistake(Text.quote(directory) + ": " + e.getMessage(), e);
        }
    }

    /** The members that tell the reader of a checked call how far to trust its keys. */
    Map<String, Object> remarks(ClusterHistory history, ExecutedCall call) {
        Map<String, Object> remarks = new LinkedHashMap<>();
        Map<String, Object> replaced = new LinkedHashMap<>();
        history.replacedKeys(call).forEach((replica, epoch) -> replaced.put("replica-" + replica, epoch));
        if (call.epoch() > history.lastEpoch()) {
            remarks.put("epochVerified", false);
        }
        if (!replaced.isEmpty()) {
            remarks.put("keyReplacedInEpoch", replaced);
        }
        remarks.putAll(end(history));
        return remarks;
    }

    Map<String, Object> end(ClusterHistory history) {
        return isGiven()
                ? Untyped.object(
                        "lastKnownEpoch",
                        history.lastEpoch(),
                        "lastKnownKeys",
                        history.lastKeys().toHex())
                : Map.of();
    }

    boolean isGiven() {
        return directory != null;
    }
}
