package dev.quorate.operator.inspect;

import dev.quorate.core.ClientId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that tell a checker of the cluster's past, and the doubts that it has collected. */
public final class TrustOptions {

    private static final int MAX_DOUBTS = 10;

    @Mixin
    private HistoryOption historyOption;

    @Option(
            names = "--decision",
            paramLabel = "FILE",
            description =
                    "A recovery decision, besides those in the history. Evidence that it withdrew is rejected. Repeatable.")
    private List<Path> decisions = new ArrayList<>();

    @Mixin
    private StrictOption strict;

    private final Set<String> doubts = new LinkedHashSet<>();
    private ClusterHistory history;

    /** Reads a trusted cluster.yaml or directory, and the files that the options name. Call it before any check. */
    public void load(Path cluster) throws IOException {
        history = historyOption.load(cluster).reportingTo(this::doubt);
        for (Path file : decisions) {
            history = history.withDecision(file);
        }
    }

    /** Whether an option names a part of the cluster's past. */
    public boolean isGiven() {
        return historyOption.isGiven() || !decisions.isEmpty();
    }

    boolean isStrict() {
        return strict.isOn();
    }

    /** Checks against this history report their doubts here. */
    public ClusterHistory history() {
        return history;
    }

    /** The quoted name of a decision that withdraws this call. */
    Optional<String> withdrawing(long epoch, ClientId client, SequenceNumber position) {
        return history.withdrawing(epoch, client, position).map(Text::quote);
    }

    void doubt(String doubt) {
        doubts.add(doubts.size() < MAX_DOUBTS || doubts.contains(doubt) ? doubt : "further warnings are omitted");
    }

    /** The output members that say what is known about the keys of a call's signers. */
    public Map<String, Object> remarks(ExecutedCall call) {
        return historyOption.remarks(history, call);
    }

    /** The members that say who signed a call, and who made it when. */
    Map<String, Object> describe(ExecutedCall call) {
        Map<String, Object> shown = Untyped.object("epoch", call.epoch(), "signers", call.signers());
        shown.putAll(remarks(call));
        shown.put("position", call.position().value());
        shown.put("index", call.index());
        shown.put("time", call.time());
        shown.put("client", call.client().value());
        shown.put("clientName", call.clientName().orElse(null));
        shown.put("serviceVersion", call.serviceVersion());
        call.key().ifPresent(key -> shown.put("keySha256", key.toBytes().toHex()));
        return shown;
    }

    /** The members that say where {@code --history} ends. */
    public Map<String, Object> historyEnd() {
        return historyOption.end(history);
    }

    /** The doubts, to be printed before anything else. Throws if there are any, except under {@code --no-strict}. */
    public List<String> warnings() {
        doubts.forEach(strict::requireAccepted);
        return List.copyOf(doubts);
    }

    /** The output, with any {@link #warnings} as its first member. */
    Map<String, Object> concluded(Map<String, Object> output) {
        Map<String, Object> all = new LinkedHashMap<>(doubts.isEmpty() ? Map.of() : Map.of("warnings", warnings()));
        all.putAll(output);
        return all;
    }
}
