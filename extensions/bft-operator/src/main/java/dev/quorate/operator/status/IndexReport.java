package dev.quorate.operator.status;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.objects.inspect.Contents;
import dev.quorate.objects.table.IndexState;
import dev.quorate.objects.table.IndexState.Phase;
import dev.quorate.objects.table.Indexes;
import dev.quorate.objects.table.Tables;
import dev.quorate.operator.cli.KnownService;
import dev.quorate.operator.cli.Text;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Model.CommandSpec;

/** What {@code status} says about indexes that are being filled or erased. */
final class IndexReport {
    private IndexReport() {}

    /** Makes a call only if the program's service may have such an index, and so understands it. */
    static List<String> lines(CommandSpec command, BftClient client, Duration timeout) throws InterruptedException {
        int version = client.cluster().versions().service();
        Optional<Tables> tables = Optional.of(command)
                .filter(_ -> version > 0)
                .flatMap(KnownService::ifAvailable)
                .map(Contents::tables)
                .filter(own -> own.indexes().mayHaveStepsIn(version));
        if (tables.isEmpty()) {
            return List.of();
        }
        try {
            return Indexes.readStates(client).get(timeout.toNanos(), TimeUnit.NANOSECONDS).stream()
                    .filter(state -> state.phase() != Phase.COMPLETE)
                    .map(state -> Text.escape(
                            "the index " + state.name() + " " + state.progress() + obstacles(state, tables.get())))
                    .toList();
        } catch (ExecutionException | TimeoutException e) {
            boolean hasNoStates = e.getCause() instanceof InvocationException failure
                    && failure.reason() == InvocationException.Reason.REFUSED;
            return hasNoStates
                    ? List.of()
                    : List.of("the progress of indexes is unknown, because the cluster has not answered in time");
        }
    }

    private static String obstacles(IndexState state, Tables tables) {
        if (state.obstacles().isEmpty()) {
            return "";
        }
        List<String> rows = state.obstacles().stream()
                .flatMap(key -> tables.describe(key).stream())
                .toList();
        return (rows.isEmpty()
                        ? ", which only a client that may take backups is shown"
                        : ": " + String.join(" and ", rows))
                + ". It goes on when a call changes or removes such a row";
    }
}
