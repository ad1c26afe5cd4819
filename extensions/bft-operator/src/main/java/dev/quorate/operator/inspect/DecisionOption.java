package dev.quorate.operator.inspect;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Decision;
import dev.quorate.core.SequenceNumber;
import dev.quorate.operator.change.ChangeFile;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The recoveries that a checker knows of. Their signatures do not matter, because a forged decision cannot make evidence valid. */
final class DecisionOption {
    @Option(
            names = "--decision",
            paramLabel = "FILE",
            description = "A recovery decision. Evidence of any call that it withdrew is rejected. Repeatable.")
    private List<Path> files = new ArrayList<>();

    private final Map<Path, Decision> decisions = new LinkedHashMap<>();

    void load(ClusterConfig cluster) throws IOException {
        for (Path file : files) {
            try {
                decisions.put(
                        file,
                        Decision.in(new ChangeFile(file).read())
                                .filter(decision -> decision.isOf(cluster))
                                .orElseThrow(IllegalArgumentException::new));
            } catch (IllegalArgumentException e) {
                throw CliException.mistake(Text.quote(file) + " is not a decision of this cluster", e);
            }
        }
    }

    /** The quoted name of a loaded file that withdraws this call. */
    Optional<String> withdrawing(long signedInEpoch, ClientId client, SequenceNumber position) {
        return files.stream()
                .filter(file -> decisions.get(file).withdraws(signedInEpoch, client, position))
                .findFirst()
                .map(Text::quote);
    }
}
