package dev.quorate.sample.kv.cli;

import dev.quorate.core.ClusterConfig;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.WrongAnswers;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.KvResult.Applied;
import dev.quorate.sample.kv.KvResult.Value;
import dev.quorate.sample.kv.cli.shared.Connections;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.format.KvOperation.CompareAndSet;
import dev.quorate.sample.kv.format.KvOperation.Delete;
import dev.quorate.sample.kv.format.KvOperation.Put;
import dev.quorate.sample.kv.workload.Call;
import dev.quorate.sample.kv.workload.KeyHistory;
import dev.quorate.sample.kv.workload.Workload;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kv workload}. */
@Command(
        name = "workload",
        description = {
            "Check that a running cluster is linearizable, that is, behaves like a single store running one operation at a time.",
            "Several clients randomly put, get, delete and cas the same few keys, which are"
                    + " new and are removed afterwards. Try killing and restarting replicas meanwhile.",
            "If the cluster is not linearizable, the conflicting results are listed and the exit code is 1."
        })
final class WorkloadCommand implements Callable<Integer> {
    private static final int MAX_KEYS = 50;
    private static final Duration GRACE = Duration.ofSeconds(1);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "A cluster directory created by 'kv init'.")
    private Path path;

    @Option(
            names = "--clients",
            paramLabel = "C",
            defaultValue = "4",
            description = "The number of clients, up to " + Workload.MAX_CLIENTS + " (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(
            names = "--keys",
            paramLabel = "K",
            defaultValue = "3",
            description = "How many keys they share at a time (default: ${DEFAULT-VALUE}).")
    private int keys;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "10",
            converter = Seconds.class,
            description = "How long to run (default: ${DEFAULT-VALUE}).")
    private Duration duration;

    @Option(
            names = {"--timeout", "--wait"},
            paramLabel = "SECONDS",
            defaultValue = "10",
            converter = Seconds.class,
            description = "How long a client waits for a result (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Override
    public Integer call() throws IOException, InterruptedException {
        CliException.requireRange("--clients", clients, 1, Workload.MAX_CLIENTS);
        CliException.requireRange("--keys", keys, 1, MAX_KEYS);
        KvFolder folder = new KvFolder(path);
        ClusterConfig config = folder.config();
        Connections.requireClients(folder, config, clients);
        Progress progress = new Progress(spec);
        List<KvClient> connected = new ArrayList<>();
        try {
            Connections.open(clients, folder, config, timeout, connected, progress);
            try (Workload workload = new Workload(connected, keys, timeout.plus(GRACE), new SecureRandom())) {
                return run(workload, progress);
            }
        } finally {
            progress.end();
            WrongAnswers wrongAnswers = new WrongAnswers();
            connected.forEach(client -> wrongAnswers.warn(spec, client.bft()));
            connected.forEach(KvClient::close);
        }
    }

    private int run(Workload workload, Progress progress) throws InterruptedException {
        long start = System.nanoTime();
        long said = 0;
        long calls = 0;
        long unanswered = 0;
        long elapsed;
        do {
            Workload.Round round = workload.run();
            calls += round.calls();
            unanswered += round.unanswered();
            if (round.violation().isPresent()) {
                progress.end();
                explain(round.violation().get(), spec.commandLine().getOut());
                throw CliException.failure("not linearizable, after " + calls + " operations");
            }
            elapsed = System.nanoTime() - start;
            if (elapsed / SECOND > said) {
                said = elapsed / SECOND;
                progress.say("%3d s  %d operations, linearizable so far".formatted(said, calls));
            }
        } while (elapsed < duration.toNanos());
        progress.end();
        if (unanswered == calls) {
            throw CliException.failure("nothing to check: no operation had a result");
        }
        spec.commandLine()
                .getOut()
                .println("linearizable: " + calls + " operations of " + clients + " clients"
                        + (unanswered == 0 ? "" : ", " + unanswered + " of them without a result"));
        return 0;
    }

    private static void explain(KeyHistory history, PrintWriter out) {
        out.println("No order of these operations explains their results. Before them, the key "
                + (history.fromStart() ? "was absent." : "may have had any value."));
        long first = history.calls().get(0).invokedNanos();
        for (Call call : history.calls()) {
            String end = call.result().isPresent() ? Seconds.showMillis(call.returnedNanos() - first) : "";
            out.printf(
                    "%9s to %-9s  client %d  %s: %s%n",
                    Seconds.showMillis(call.invokedNanos() - first),
                    end,
                    call.client(),
                    describe(call),
                    call.result().map(WorkloadCommand::describe).orElse("no result"));
        }
    }

    private static String describe(Call call) {
        if (call.operation() instanceof Put put) {
            return "put " + Text.escape(put.value());
        } else if (call.operation() instanceof CompareAndSet cas) {
            return "cas " + Text.escape(cas.update()) + " if " + describe(cas.expected());
        } else {
            return call.operation() instanceof Delete ? "delete" : "get";
        }
    }

    private static String describe(KvResult result) {
        if (result instanceof Value value) {
            return describe(value.value());
        }
        return result instanceof Applied applied && !applied.applied() ? "nothing changed" : "done";
    }

    private static String describe(Optional<Bytes> value) {
        return value.map(Text::escape).orElse("absent");
    }
}
