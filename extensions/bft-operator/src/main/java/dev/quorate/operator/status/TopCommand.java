package dev.quorate.operator.status;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.StatusProbe;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code top}: what {@code status} shows, again and again. */
@Command(
        name = "top",
        description =
                "Show each replica's progress every second, until Ctrl-C. '${ROOT-COMMAND-NAME} status --help' explains the columns.")
public final class TopCommand implements Callable<Integer> {
    private static final String CLEAR = "\033[H\033[2J";
    private static final Duration ROUND = Duration.ofSeconds(1);

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Option(names = "--times", paramLabel = "N", description = "Stop after N updates.")
    private int times = Integer.MAX_VALUE;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        try (BftClient client = key.connectToProbe(spec)) {
            long executed = -1;
            long before = System.nanoTime();
            for (int look = 0; look < times; look++) {
                SortedMap<ReplicaId, ReplicaStatus> answers = StatusProbe.ask(client, ROUND);
                long now = System.nanoTime();
                ClusterConfig config = client.cluster();
                long most = answers.values().stream()
                        .map(status -> status.executed().value())
                        .sorted(Comparator.reverseOrder())
                        .skip(config.f()) // A Byzantine replica may report false values.
                        .findFirst()
                        .orElse(executed);
                out.print(CLEAR);
                out.println(StatusTable.heading(config));
                StatusTable.lines(config, answers).forEach(out::println);
                out.println(ClusterHealth.of(config, answers));
                if (executed >= 0) {
                    out.printf(
                            Locale.ROOT,
                            "%n%.0f batches a second%n",
                            Math.max(0, most - executed) * 1e9 / (now - before));
                }
                out.flush();
                executed = most;
                before = now;
                Thread.sleep(ROUND);
            }
        }
        return 0;
    }
}
